import { diskFileSystem, systemRandom, type Logger } from '../../../base/index.ts';
import {
  allSucceeded,
  commitOffsets,
  createAcls,
  deleteAcls,
  deleteGroups,
  deleteTopics,
  HOW_TO_ENABLE_ACLS,
  isKafkaError,
  setPasswords,
  type NewTopic,
  type PartitionOffset,
} from '../../../client/index.ts';
import type { ContentsTarget, InitialContents } from '../../../launch/index.ts';
import type { Acl } from '../../../metadata/index.ts';
import type { Part } from '../../../services/serde/index.ts';
import { expiryCheckOf } from '../../readable-records/index.ts';
import { ErrorCode } from '../../../wire/index.ts';
import {
  appendRecords,
  createMissingTopics,
  offsetsOfGroup,
  refuseUnencoded,
  unencodedParts,
  type Contents,
  type OffsetsToCommit,
  type Target,
} from '../../target/index.ts';
import { ContentsError, isRecordFile, readAllContents } from '../files/contents-input.ts';
import { recordsInSteps } from '../files/record-file.ts';
import { addSchemas, type Undo } from '../files/schemas.ts';
import { wantedBy } from '../files/wanted.ts';
import { CheckedRecords } from './checked-records.ts';
import { withTargetOf } from './running-target.ts';
import { UnfinishedTopics } from './unfinished-topics.ts';

/**
 * Adds contents to a broker. Existing topics, with their records, and existing subjects and groups are not changed. If a step fails,
 * the earlier ones are taken back, because the next start would take their results for complete. Resolves to warnings.
 * @param folder a data folder on the disk, in which a load that is killed leaves a mark
 */
export async function fill(target: Target, all: readonly Contents[], folder?: string): Promise<string[]> {
  const hasRecords = all.some(({ records }) => records !== undefined);
  const unfinished = hasRecords && folder !== undefined ? new UnfinishedTopics(diskFileSystem, folder) : undefined;
  const undo: Undo = [];
  try {
    const wanted = wantedBy(all);
    const warnings = [...wanted.warnings];
    const onWarning = (text: string): void => void warnings.push(text);
    unfinished?.check((name) => target.image().topics.byName(name) !== undefined);
    await addSchemas(target, wanted.subjects, undo);
    await addTopics(target, wanted.topics, all, undo, onWarning, unfinished);
    for (const [groupId, offsets] of wanted.groups) await addGroup(target, groupId, offsets, undo);
    await addAcls(target, wanted.acls ?? [], undo);
    // Last, because a replaced password cannot be restored.
    await setPasswords(target.client, wanted.users, systemRandom);
    return warnings;
  } catch (cause) {
    const reasons = [(cause as Error).message];
    for (const step of undo.reverse())
      await step().catch((error: unknown) =>
        reasons.push(`a part of the contents remains in the data: ${(error as Error).message}`),
      );
    throw new ContentsError(reasons.join('\n'), { cause });
  }
}

export { readAllContents };

export const fillRunning = (
  running: ContentsTarget,
  { sources, folder }: InitialContents,
  logger: Logger,
): Promise<void> =>
  withTargetOf(running, async (target) => {
    for (const warning of await fill(target, sources, folder)) logger.warn(warning);
  });

async function addTopics(
  target: Target,
  topics: readonly NewTopic[],
  all: readonly Contents[],
  undo: Undo,
  onWarning: (text: string) => void,
  unfinished: UnfinishedTopics | undefined,
): Promise<void> {
  const exists = (name: string): boolean => target.image().topics.byName(name) !== undefined;
  // Not one replica on each broker, because the other brokers of a new cluster may be about to join.
  const brokers = target.image().brokers.size;
  const missing = topics
    .filter(({ name }) => !exists(name))
    .map((topic) => ((topic.replicationFactor ?? 0) > brokers ? { ...topic, replicationFactor: undefined } : topic));
  const encoded: { readonly topic: string; readonly records: CheckedRecords; readonly parts: Part[] }[] = [];
  for (const [topic, given] of all.flatMap((contents) => Object.entries(contents.records ?? {}))) {
    if (exists(topic)) continue;
    const records = new CheckedRecords();
    for await (const some of recordsInSteps(target, topic, given, onWarning)) records.add(some);
    const parts = isRecordFile(given) ? [...records.partsWithoutSchemaId].sort() : unencodedParts(given);
    encoded.push({ topic, records, parts });
  }
  if (encoded.length > 0) unfinished?.begin(encoded.map(({ topic }) => topic));
  undo.push(async () => {
    const created = missing.map(({ name }) => name).filter(exists);
    if (created.length > 0) allSucceeded(await deleteTopics(target.client, created));
    unfinished?.end();
  });
  const problems: string[] = [];
  await createMissingTopics(target, missing, ({ message }) => problems.push(message));
  if (problems.length > 0) throw new Error(problems.join('\n'));
  for (const { topic, records, parts } of encoded) {
    await refuseUnencoded(target, topic, parts);
    await refuseExpired(target, topic, records.oldestMs);
  }
  for (const { topic, records } of encoded) for (const some of records.take()) await appendRecords(target, topic, some);
  unfinished?.end();
}

async function refuseExpired({ client, clock }: Target, topic: string, oldestMs: number): Promise<void> {
  if (oldestMs === Infinity) return;
  const problem = (await expiryCheckOf(client, topic, clock.now()))(oldestMs);
  if (problem !== undefined) throw new Error(`${problem}. Give the topic the config retention.ms: -1`);
}

function offsetsOf(target: Target, groupId: string, offsets: OffsetsToCommit): PartitionOffset[] {
  return Object.entries(offsets).flatMap(([topic, given]) => {
    const partitions = target.image().topics.byName(topic)?.partitions;
    if (partitions === undefined) throw new Error(`group ${groupId} has offsets of ${topic}, which does not exist`);
    return (typeof given === 'number' ? partitions.map(() => given) : given).map((offset, partition) => {
      if (partition >= partitions.length)
        throw new Error(`group ${groupId} has an offset of ${topic}-${partition}, which does not exist`);
      return { topic, partition, offset };
    });
  });
}

async function addGroup(target: Target, groupId: string, given: OffsetsToCommit, undo: Undo): Promise<void> {
  const { client } = target;
  if ((await offsetsOfGroup(target, groupId)).length > 0) return;
  const results = await commitOffsets(client, groupId, offsetsOf(target, groupId, given));
  if (results.some(({ error }) => error === undefined))
    undo.push(async () => allSucceeded(await deleteGroups(client, [groupId])));
  allSucceeded(results);
}

async function addAcls(target: Target, acls: readonly Acl[], undo: Undo): Promise<void> {
  const missing = acls.filter((acl) => !target.image().acls.has(acl));
  if (missing.length === 0) return;
  const results = await createAcls(target.client, missing).catch((cause: unknown) => {
    if (!isKafkaError(cause) || cause.code !== ErrorCode.SECURITY_DISABLED) throw cause;
    throw new Error(`the contents have ACLs, but there is no authorizer: ${HOW_TO_ENABLE_ACLS}`, { cause });
  });
  const created = results.filter(({ error }) => error === undefined);
  if (created.length > 0) undo.push(async () => allSucceeded(await deleteAcls(target.client, created)));
  for (const { principal, error } of results)
    if (error !== undefined) throw new Error(`an ACL of ${principal}: ${error.message}`);
}
