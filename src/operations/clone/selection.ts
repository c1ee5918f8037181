import * as v from 'valibot';
import { compileJavaPattern } from '../../adapters/regex/index.ts';
import { CloneError } from './clone-error.ts';

const patterns = v.array(v.string());

/** The part of the source that a clone has. The folder stores it. */
export const SELECTION = v.object({
  /** Regular expressions for whole names. Without one, all are selected. */
  topics: patterns,
  excludedTopics: patterns,
  groups: patterns,
  records: v.variant('kind', [
    v.object({ kind: v.picklist(['all', 'none']) }),
    v.object({ kind: v.literal('last'), count: v.number() }),
    v.object({ kind: v.literal('since'), text: v.string(), timeMs: v.number() }),
  ]),
  /** Whether nothing expires in the new cluster. */
  keepsRecords: v.boolean(),
  /** Whether the clone goes on without what the user may not read. */
  skipsDenied: v.boolean(),
});

export type Selection = v.InferOutput<typeof SELECTION>;

/** Returns a function that tells whether one of the patterns matches a whole name. */
export function matcher(texts: readonly string[]): (name: string) => boolean {
  const compiled = texts.map((text) => {
    const pattern = compileJavaPattern(text);
    if (typeof pattern === 'string') throw new CloneError(`${text} is not a regular expression: ${pattern}`);
    return pattern;
  });
  return (name) => compiled.some((pattern) => pattern.matches(name));
}

/** The names that the patterns select. Throws CloneError for a pattern without a match, which is probably misspelt. */
export function selected(names: readonly string[], texts: readonly string[], kind: 'topic' | 'group'): string[] {
  for (const text of texts)
    if (!names.some(matcher([text])))
      throw new CloneError(
        `--${kind} ${text} matches no ${kind} that the user may describe; the regular expression must match the whole name`,
      );
  return texts.length === 0 ? [...names] : names.filter(matcher(texts));
}

/** The flag that selects these records; empty for all of them. */
export function recordsFlag(records: Selection['records']): string {
  if (records.kind === 'last') return `--last ${records.count}`;
  if (records.kind === 'since') return `--since ${records.text}`;
  return records.kind === 'none' ? '--no-records' : '';
}

/** The flags that make a clone a part of its source. */
export const partFlags = ({ topics, excludedTopics, groups, records }: Selection): string[] =>
  [
    ...topics.map((text) => `--topic ${text}`),
    ...excludedTopics.map((text) => `--exclude-topic ${text}`),
    ...groups.map((text) => `--group ${text}`),
    recordsFlag(records),
  ].filter((flag) => flag !== '');
