/** The form of a house rule, and ways to write its check. */
import type ts from 'typescript';
import { at, type Source } from './sources.ts';

/** Returns the places that break a rule. */
export type Check = (sources: readonly Source[]) => string[];

export interface Rule {
  readonly name: string;
  readonly check: Check;
  /** Each is the text of a file in the module `groups`, or several files by path. */
  readonly violations: readonly (string | Readonly<Record<string, string>>)[];
}

export const noFile =
  (isWrong: (source: Source) => boolean): Check =>
  (sources) =>
    sources.filter(isWrong).map(({ path }) => path);

export const noNode =
  (isWrong: (node: ts.Node, source: Source) => boolean): Check =>
  (sources) =>
    sources.flatMap((source) => source.nodes.filter((node) => isWrong(node, source)).map((node) => at(source, node)));
