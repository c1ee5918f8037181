/** Compares a cluster with contents files, for `ottla apply` and for a start on an existing folder. A bundle of its own. */
import { messageOf, type Logger } from '../../../base/index.ts';
import type { ContentsTarget } from '../../../launch/index.ts';
import type { Session } from '../../commands/index.ts';
import { withTargetOf } from '../access/target.ts';
import type { Contents } from '../api/index.ts';
import { readAllContents } from '../files/contents-input.ts';
import { registryOf } from '../access/registry-access.ts';
import type { Cluster, Difference } from './difference.ts';
import { aclDifferences, userDifferences } from './rights-differences.ts';
import { schemaDifferences } from './schema-differences.ts';
import { topicDifferences } from './topic-differences.ts';

/** The exit code of a preview that has found a difference. 1 and 2 mean that nothing was compared. */
const EXIT_DIFFERENT = 3;

const MARKS = { change: '+', impossible: '!', kept: ' ' } as const;

const lineOf = ({ resource, text }: Difference): string => `${resource}: ${text}`;

/** In the order in which the changes are made. */
async function differencesOf(cluster: Cluster, all: readonly Contents[]): Promise<Difference[]> {
  return [
    ...(await topicDifferences(cluster.client, all)),
    ...(await schemaDifferences(cluster, all)),
    ...(await userDifferences(cluster.client, all)),
    ...(await aclDifferences(cluster.client, all)),
  ];
}

/** `ottla apply`. A change that fails does not stop the others. */
export async function applyFiles(session: Session, files: readonly string[], isExecuted: boolean): Promise<void> {
  const { output, terminal } = session;
  const all = await readAllContents(files);
  const differences = await differencesOf({ client: await session.client(), registry: () => session.registry() }, all);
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
    has('change') || has('impossible') ? '' : 'The cluster has everything that the file asks for.',
    has('change') && isExecuted ? 'The changes with + are applied.' : '',
    has('change') && !isExecuted ? 'This is a preview. Add --execute to apply the changes with +.' : '',
  );
  if (has('change') && all.some(({ records, groups }) => (records ?? groups) !== undefined))
    output.note('The records and groups of the file are left out; only a start loads them, into new topics.');
  if (isExecuted && has('impossible')) output.fail('the cluster still differs from the file in the lines with !');
  else if (!isExecuted && (has('change') || has('impossible'))) terminal.exitCode = EXIT_DIFFERENT;
}

/**
 * Names what a start has not changed, because it existed already.
 * @param command the command line of `ottla apply` for these files and brokers
 */
export function warnOfDifferences(
  running: ContentsTarget,
  files: readonly string[],
  command: string,
  logger: Logger,
): Promise<void> {
  const names = files.join(', ');
  return withTargetOf(running, async (target) => {
    const cluster = { client: target.client, registry: async () => registryOf(target) };
    const differences = await differencesOf(cluster, await readAllContents(files));
    for (const each of differences) logger.warn(`the data differ from ${names}: ${lineOf(each)}`);
    if (differences.some(({ kind }) => kind === 'change')) logger.warn(`to apply ${names}, run: ${command}`);
  }).catch((error: unknown) => logger.warn(`whether the data differ from ${names} is unknown: ${messageOf(error)}`));
}
