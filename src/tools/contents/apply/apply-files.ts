/** Compares a cluster with contents files, for `ottla apply` and for a start on an existing folder. */
import { messageOf, type Logger } from '../../../base/index.ts';
import type { ContentsTarget } from '../../../launch/index.ts';
import type { Session } from '../../commands/index.ts';
import { readAllContents } from '../files/contents-input.ts';
import { wantedBy, type Wanted } from '../files/wanted.ts';
import { registryOf, type Contents } from '../../target/index.ts';
import type { Cluster, Difference } from './difference.ts';
import { aclDifferences, quotaDifferences, userDifferences } from './rights-differences.ts';
import { schemaDifferences } from './schema-differences.ts';
import { topicDifferences } from './topic-differences.ts';
import { withTargetOf } from '../loading/running-target.ts';

/** The exit code of a preview that has found a difference. 1 and 2 mean that nothing was compared. */
const EXIT_DIFFERENT = 3;
/** The same if `--execute` could not remove a difference, such as a schema that the registry refuses. */
const EXIT_IMPOSSIBLE = 4;

const MARKS = { change: '+', impossible: '!', kept: ' ' } as const;

const lineOf = ({ resource, text }: Difference): string => `${resource}: ${text}`;

/** In the order in which the changes are made. */
async function differencesOf(cluster: Cluster, wanted: Wanted, resetsPasswords = false): Promise<Difference[]> {
  return [
    ...(await topicDifferences(cluster, wanted.topics)),
    ...(await schemaDifferences(cluster, wanted.subjects)),
    ...(await userDifferences(cluster, wanted.users, resetsPasswords)),
    ...(await quotaDifferences(cluster, wanted.quotas)),
    ...(await aclDifferences(cluster, wanted)),
  ];
}

export interface ApplyOptions {
  readonly execute?: boolean;
  readonly resetPasswords?: boolean;
}

/** `ottla apply`. A change that fails does not stop the others. */
export async function applyFiles(session: Session, files: readonly string[], options: ApplyOptions): Promise<void> {
  const { output, terminal } = session;
  const { execute: isExecuted = false, resetPasswords } = options;
  const all = await readAllContents(files, terminal.env);
  const wanted = wantedBy(all);
  const note = (text: string): void => output.note(text);
  for (const warning of wanted.warnings) note(`Warning: ${warning}`);
  const reservations = new Set<string>();
  const onTooFewBrokers = (): void =>
    void reservations.add('The cluster has too few brokers for the replicas of the file.');
  const cluster = { client: await session.client(), registry: () => session.registry(), note, onTooFewBrokers };
  const differences = await differencesOf(cluster, wanted, resetPasswords);
  const uncompared = Object.entries({
    records: all.some(({ records = {} }) => Object.keys(records).length > 0),
    groups: wanted.groups.size > 0,
    passwords: Object.keys(wanted.users).length > 0,
  }).flatMap(([name, isStated]) => (isStated ? name : []));
  if (uncompared.length > 0)
    reservations.add(`The file's ${uncompared.join(', ').replace(/, (?=\w+$)/, ' and ')} are not compared.`);
  const verdict =
    reservations.size === 0
      ? 'The cluster has everything that the file asks for.'
      : ['Nothing needs to change.', ...reservations].join(' ');
  const shown: Difference[] = [];
  for (const difference of differences)
    try {
      if (isExecuted && difference.kind === 'change') await difference.apply();
      shown.push(difference);
    } catch (error) {
      shown.push({ ...difference, kind: 'impossible', text: `failed to ${difference.text}: ${messageOf(error)}` });
    }
  const has = (kind: Difference['kind']): boolean => shown.some((each) => each.kind === kind);
  await output.result(
    { executed: isExecuted, differences: shown.map(({ kind, resource, text }) => ({ kind, resource, text })) },
    shown.map((each) => `${MARKS[each.kind]} ${lineOf(each)}`).join('\n'),
    has('change') || has('impossible') ? '' : verdict,
    has('change') && isExecuted ? 'The changes with + are applied.' : '',
    has('change') && !isExecuted ? 'This is a preview. Add --execute to apply the changes with +.' : '',
  );
  if (has('change') && all.some(({ records, groups }) => (records ?? groups) !== undefined))
    output.note('The records and groups of the file are left out; only a start loads them, into new topics.');
  if (isExecuted && has('impossible')) output.fail('the cluster still differs from the file in the lines with !');
  else if (has('impossible')) terminal.exitCode = EXIT_IMPOSSIBLE;
  else if (!isExecuted && has('change')) terminal.exitCode = EXIT_DIFFERENT;
}

/**
 * Names what a start has not changed, because it existed already.
 * `sources` are the contents of the files, if they are still in memory.
 * @param command the command line of `ottla apply` for these files and brokers
 */
export function warnOfDifferences(
  running: ContentsTarget,
  { files, sources }: { readonly files: readonly string[]; readonly sources: readonly Contents[] },
  command: string,
  logger: Logger,
): Promise<void> {
  const names = files.join(', ');
  return withTargetOf(running, async (target) => {
    const cluster = { client: target.client, registry: async () => registryOf(target), note: () => {} };
    const wanted = wantedBy(sources.length > 0 ? sources : await readAllContents(files));
    const differences = await differencesOf(cluster, wanted);
    for (const each of differences) logger.warn(`the data differ from ${names}: ${lineOf(each)}`);
    if (differences.some(({ kind }) => kind === 'change')) logger.warn(`to apply ${names}, run: ${command}`);
  }).catch((error: unknown) => logger.warn(`whether the data differ from ${names} is unknown: ${messageOf(error)}`));
}
