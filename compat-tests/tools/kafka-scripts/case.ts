/** A command line for which both versions of a script must have the same stdout and exit code. */
export interface Case {
  /**
   * The script without `kafka-`, and its arguments. `~` becomes another text for each version, so that both can make the same change;
   * later cases then compare the results. FOLDER, SERVER and CONTROLLER are replaced too. `--bootstrap-server` is added if needed.
   */
  readonly line: string;
  readonly input?: string;
  /** The content of `FOLDER/file~`. */
  readonly file?: string;
  /** Text that may differ: random or changing values, and the wording of errors. */
  readonly ignored?: RegExp;
  readonly isUnordered?: boolean;
  /** Text that both versions must print on stdout or stderr. */
  readonly says?: string;
}

export type Details = Omit<Case, 'line'>;

/** One case for each line of the text. */
export const cases = (start: string, lines: string, details: Details = {}): Case[] =>
  lines
    .trim()
    .split('\n')
    .map((line) => ({ line: `${start} ${line.trim()}`.trim(), ...details }));

/** Both have the same hash code in Java, and therefore the same place in the output. */
export const MARKS = { original: 'Aa', ours: 'BB' } as const;
