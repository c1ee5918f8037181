/** Compares a cluster with contents files, for `ottla apply` and for a start on an existing folder. */
import { messageOf, shellWord, type Logger } from '../../../base/index.ts';
import type { ContentsTarget } from '../../../settings/index.ts';
import { readAllContents } from '../files/contents-input.ts';
import { wantedBy, type Wanted } from '../files/wanted.ts';
import type { Contents } from '../../../contents-format/index.ts';
import { registryOf } from '../../target/index.ts';
import type { Cluster, Difference } from './difference.ts';
import { aclDifferences, quotaDifferences, userDifferences } from './rights-differences.ts';
import { schemaDifferences } from './schema-differences.ts';
import { topicDifferences } from './topic-differences.ts';
import { withTargetOf } from '../loading/running-target.ts';

export const lineOf = ({ resource, text }: Difference): string => `${resource}: ${text}`;

/** In the order in which the changes are made. */
export async function differencesOf(cluster: Cluster, wanted: Wanted, resetsPasswords = false): Promise<Difference[]> {
  return [
    ...(await topicDifferences(cluster, wanted.topics)),
    ...(await schemaDifferences(cluster, wanted.subjects)),
    ...(await userDifferences(cluster, wanted.users, resetsPasswords)),
    ...(await quotaDifferences(cluster, wanted.quotas)),
    ...(await aclDifferences(cluster, wanted)),
  ];
}

/**
 * Names what a start has not changed, because it existed already.
 * `sources` are the contents of the files, if they are still in memory.
 * @param flags those with which a command reaches these brokers
 */
export function warnOfDifferences(
  running: ContentsTarget,
  { files, sources }: { readonly files: readonly string[]; readonly sources: readonly Contents[] },
  flags: readonly string[],
  logger: Logger,
): Promise<void> {
  const names = files.join(', ');
  return withTargetOf(running, async (target) => {
    const cluster = { client: target.client, registry: async () => registryOf(target), note: () => {} };
    const wanted = wantedBy(sources.length > 0 ? sources : await readAllContents(files));
    const differences = await differencesOf(cluster, wanted);
    const commandOf = (...words: string[]): string => words.map(shellWord).join(' ');
    for (const each of differences)
      logger.warn(
        `the data differ from ${names}: ${lineOf(each)}${each.endsWithCommand ? ` ${commandOf(...flags)}` : ''}`,
      );
    const command = commandOf('ottla', 'apply', ...files, ...flags, '--execute');
    if (differences.some(({ kind }) => kind === 'change')) logger.warn(`to apply ${names}, run: ${command}`);
  }).catch((error: unknown) => logger.warn(`whether the data differ from ${names} is unknown: ${messageOf(error)}`));
}
