/** The command lines with which a user repeats one run. */
import { shellWord } from '../base/index.ts';
import { settingsOfCell, withHiddenArguments, withHiddenSecrets, type Cell } from '../settings/index.ts';

/** A flag as the user has typed it. */
export interface TypedFlag {
  /** The long name, without its dashes. */
  readonly name: string;
  readonly value?: string | undefined;
}

/** The command of a cell leaves these out, so that the reports of the whole matrix stay as they are. */
const MATRIX_FLAGS = ['matrix', 'junit', 'summary', 'coverage', 'evidence', 'findings-junit'];

/** The command line for one cell and one seed of the turbulence, without secrets. */
export function commandLineOf(
  typedFlags: readonly TypedFlag[],
  {
    words,
    cell,
    seed,
  }: { readonly words: readonly string[]; readonly cell: Cell | undefined; readonly seed: number | undefined },
): string {
  const dropped = ['turbulence', ...(cell === undefined ? [] : MATRIX_FLAGS)];
  const flags = [
    ...typedFlags.filter(({ name }) => !dropped.includes(name)),
    ...settingsOfCell(cell ?? {}).map((value) => ({ name: 'matrix', value })),
    ...(seed === undefined ? [] : [{ name: 'turbulence', value: String(seed) }]),
  ].flatMap(({ name, value }) =>
    value === undefined ? `--${name}` : value.startsWith('-') ? `--${name}=${value}` : [`--${name}`, value],
  );
  // A package manager has put the command on the path only for this run.
  const program = /\bottla\b/.test(process.env['npm_lifecycle_script'] ?? '') ? 'npx --no-install ottla' : 'ottla';
  return `${program} run ${[...withHiddenSecrets(flags), '--', ...withHiddenArguments(words)].map(shellWord).join(' ')}`;
}
