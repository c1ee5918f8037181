/** Accepted differences, with reasons. The suite fails if one of them does not occur. */
export interface Difference {
  /** Matches the commands, written as `tool args`. */
  readonly where: RegExp;
  /** Matches the lines that only one broker prints. */
  readonly line: RegExp;
  readonly why: string;
}

export const differences: readonly Difference[] = [
  {
    where: /^features describe/,
    line: /^Feature: kraft\.version/,
    why: 'Ottla does not advertise features that it does not support',
  },
  {
    where: /^metadata-quorum describe --status/,
    line: /^CurrentVoters:/,
    why: 'a single Ottla node has its controller in the broker, without a listener',
  },
];
