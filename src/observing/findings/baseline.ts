/** The file of `--findings-baseline`: the findings that a team has accepted, by kind, client and topic. */
import * as v from 'valibot';
import { diskFileSystem, messageOf, writeNamedFile } from '../../base/index.ts';
import { UnusableConfigError } from '../../broker/index.ts';
import { check, closedObject, listOf, readFile, readJson, text } from '../../input/index.ts';
import type { Finding } from '../api/index.ts';
import { resembles } from '../traffic/varying-names.ts';
import { FINDING_KINDS } from './kinds.ts';
import { clientPattern, namePattern } from './mistakes.ts';

/** In names, `*` stands for any text. */
interface Entry {
  readonly kind: string;
  /** For `incomplete`: the kind whose findings may be missing. */
  readonly of?: string | undefined;
  readonly client?: string | undefined;
  /** Absent for findings without a topic. */
  readonly topics?: readonly string[] | undefined;
  readonly note?: string | undefined;
}

export type Baseline = readonly Entry[];

const kind = v.picklist(FINDING_KINDS);
const FILE = closedObject(
  { accepted: listOf(closedObject({ kind }, { of: kind, client: text, topics: listOf(text), note: text })) },
  {},
);

/** Throws UnusableConfigError. */
export function readBaseline(path: string, mayBeMissing: boolean): Baseline {
  try {
    if (diskFileSystem.info(path) === undefined) {
      if (mayBeMissing) return [];
      throw new Error(`${path} does not exist; add --update-baseline once to create it`);
    }
    const json = readJson(path, readFile(path));
    check(FILE, json, path);
    return (json as { readonly accepted: Baseline }).accepted;
  } catch (error) {
    throw new UnusableConfigError([
      { name: '--findings-baseline', message: `--findings-baseline: ${messageOf(error)}` },
    ]);
  }
}

/** A name that was generated as a whole must not stand for `orders`. */
const fits = (pattern: string, name: string): boolean =>
  pattern === '*' ? namePattern(name) === '*' : resembles(pattern, name);

const isOfEntry = (entry: Entry, { kind, client, evidence }: Finding): boolean =>
  entry.kind === kind &&
  entry.of === evidence.kind &&
  (client === null ? evidence.kind !== undefined : entry.client !== undefined && fits(entry.client, client.id));

function accepts(entry: Entry, finding: Finding): boolean {
  const { topic } = finding.evidence;
  if (!isOfEntry(entry, finding)) return false;
  return topic === undefined ? entry.topics === undefined : entry.topics?.some((each) => fits(each, topic)) === true;
}

export const notAccepted = <F extends Finding>(baseline: Baseline, findings: readonly F[]): F[] =>
  findings.filter((finding) => !baseline.some((entry) => accepts(entry, finding)));

/**
 * A random name can look like a word. A second run reveals it: a name of the baseline is gone, and a new name differs from it in one part of
 * the same length.
 */
function widened(name: string, gone: readonly string[]): string {
  const partsOf = (each: string): string[] => each.split(/([-_.])/);
  const parts = partsOf(name);
  for (const other of gone.map(partsOf)) {
    const [at = 0, ...more] = parts.flatMap((part, index) => (part === other[index] ? [] : index));
    const { length } = parts[at] ?? '';
    if (
      parts.length > 1 &&
      other.length === parts.length &&
      more.length === 0 &&
      length >= 4 &&
      other[at]?.length === length
    )
      return parts.with(at, '*').join('');
  }
  return name;
}

/** Only adds, because a finding that depends on timing does not occur in each run. Returns the new baseline. Throws FileError. */
export function updateBaseline(path: string, baseline: Baseline, findings: readonly Finding[]): Baseline {
  const gone = (known: readonly (string | undefined)[], seen: readonly (string | undefined)[]): string[] =>
    known.filter((each) => each !== undefined).filter((each) => !seen.some((name) => fits(each, name ?? '')));
  const goneTopics = gone(
    baseline.flatMap(({ topics = [] }) => topics),
    findings.map(({ evidence }) => evidence.topic),
  );
  const goneClients = gone(
    baseline.map(({ client }) => client),
    findings.map(({ client }) => client?.id),
  );
  const added = notAccepted(baseline, findings).flatMap(({ kind, client, evidence: { kind: of, topic } }): Entry[] => {
    // A baseline cannot accept the finding that nothing was checked.
    if (client === null) return of === undefined ? [] : [{ kind, of }];
    const topics = topic === undefined ? undefined : [widened(namePattern(topic), goneTopics)];
    return [{ kind, client: widened(clientPattern(client.id), goneClients), topics }];
  });
  const keyOf = ({ kind, of, client, topics }: Entry): string => JSON.stringify([kind, of, client, topics && []]);
  const accepted = [...Map.groupBy([...baseline, ...added], keyOf)]
    .sort(([one], [other]) => (one < other ? -1 : 1))
    .map(([, all]): Entry => {
      const names = [...new Set(all.flatMap(({ topics = [] }) => topics))];
      const topics = names.filter((name) => !names.some((other) => other !== name && fits(other, name))).sort();
      return { ...(all[0] as Entry), topics: all[0]?.topics && topics };
    });
  writeNamedFile(path, `${JSON.stringify({ accepted }, undefined, 2)}\n`);
  return accepted;
}
