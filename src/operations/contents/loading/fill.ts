import { diskFileSystem, systemRandom, type Logger } from '../../../base/index.ts';
import {
  allSucceeded,
  alterQuotas,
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
import type { ContentsTarget, InitialContents } from '../../../settings/index.ts';
import type { Acl } from '../../../metadata/index.ts';
import { isPlainObject, type Part } from '../../../schemas/serde/index.ts';
import { unfinishedContentsWarning } from '../../../storage/index.ts';
import { expiryCheckOf } from '../../../schemas/readable-records/index.ts';
import { ErrorCode } from '../../../wire/index.ts';
import type { Contents, OffsetsToCommit } from '../../../contents-format/index.ts';
import {
  appendRecords,
  createMissingTopics,
  offsetsOfGroup,
  refuseUnencoded,
  unencodedParts,
  type RecordToAppend,
  type ClusterAccess,
} from '../../target/index.ts';
import { ContentsError, isRecordFile } from '../files/contents-input.ts';
import { entityText, withCurrentValues } from '../files/quotas.ts';
import { recordsInSteps } from '../files/record-file.ts';
import { addSubject, existingSubjects, type Undo } from '../files/schemas.ts';
import { wantedBy, type Wanted } from '../files/wanted.ts';
import { isFromFile, placeInList } from '../files/record-places.ts';
import { CheckedRecords } from './checked-records.ts';
import { importVersions, movedIds, withMovedIds } from './imported-schemas.ts';
import { LoadMark } from './load-mark.ts';
import { missingRecordsOf } from './loaded-records.ts';
import { withTargetOf } from './running-target.ts';

/**
 * Adds contents to a broker. Existing topics, with their records, and existing subjects and groups are not changed, unless a killed
 * start has left them incomplete. If a step fails, the earlier ones are taken back. Resolves to warnings.
 * @param folders the data folders on the disk, in which a load that is killed leaves a mark
 * @param keptTopics the topics that get no records. By default all that exist
 */
export async function fill(
  target: ClusterAccess,
  all: readonly Contents[],
  folders: readonly string[] = [],
  keptTopics?: ReadonlySet<string>,
): Promise<string[]> {
  const mark = folders.length === 0 ? undefined : new LoadMark(diskFileSystem, folders);
  const undo: Undo = [];
  try {
    const wanted = wantedBy(all);
    const warnings = [...wanted.warnings];
    const onWarning = (text: string): void => void warnings.push(text);
    await addSubjects(target, wanted.subjects, all, undo, onWarning, mark);
    await addTopics(target, wanted.topics, all, undo, onWarning, mark, keptTopics);
    for (const [groupId, offsets] of wanted.groups) await addGroup(target, groupId, offsets, undo);
    await addAcls(target, wanted.acls ?? [], undo);
    await addQuotas(target, wanted.quotas, undo);
    // Last, because a replaced password cannot be restored.
    await setPasswords(target.client, wanted.users, systemRandom);
    if (mark?.isLeftOver === true && !completes(all, wanted, mark)) onWarning(unfinishedContentsWarning(mark.path));
    else mark?.end();
    return warnings;
  } catch (cause) {
    const remaining: string[] = [];
    for (const step of undo.reverse())
      await step().catch((error: unknown) =>
        remaining.push(`a part of the contents remains in the data: ${(error as Error).message}`),
      );
    if (remaining.length === 0 && mark?.isLeftOver === false) mark.end();
    throw new ContentsError([(cause as Error).message, ...remaining].join('\n'), { cause });
  }
}

/** Whether these contents include everything that a killed start had begun to load. */
const completes = (all: readonly Contents[], wanted: Wanted, { topics, subjects }: LoadMark): boolean =>
  all.some((each) => Object.values(each).some((part) => part !== undefined)) &&
  [...topics].every((topic) => all.some(({ records = {} }) => Object.hasOwn(records, topic))) &&
  [...subjects].every((subject) => wanted.subjects.has(subject));

async function addSubjects(
  target: ClusterAccess,
  wanted: Wanted['subjects'],
  all: readonly Contents[],
  undo: Undo,
  onWarning: (text: string) => void,
  mark?: LoadMark,
): Promise<void> {
  if (wanted.size === 0) return;
  const existing = await existingSubjects(target);
  const open = [...wanted].filter(([name]) => !existing.has(name) || mark?.subjects.has(name));
  if (open.length > 0) mark?.begin({ subjects: open.map(([name]) => name) });
  // A subject of an earlier start may be in use, so it is never taken back.
  const undoOf = (name: string): Undo => (existing.has(name) ? [] : undo);
  // These come first, so that no other schema takes their ids.
  const imported = new Set<string>();
  for (const [name] of open) if (await importVersions(target, name, all, undoOf(name), onWarning)) imported.add(name);
  for (const [name, subject] of open) await addSubject(target, name, subject, imported.has(name) ? [] : undoOf(name));
}

export const fillRunning = (
  running: ContentsTarget,
  { sources, folders }: InitialContents,
  logger: Logger,
): Promise<void> =>
  withTargetOf(running, async (target) => {
    for (const warning of await fill(target, sources, folders)) logger.warn(warning);
  });

async function addTopics(
  target: ClusterAccess,
  topics: readonly NewTopic[],
  all: readonly Contents[],
  undo: Undo,
  onWarning: (text: string) => void,
  mark: LoadMark | undefined,
  keptTopics: ReadonlySet<string> | undefined,
): Promise<void> {
  const exists = (name: string): boolean => target.image().topics.byName(name) !== undefined;
  // Not one replica on each broker, because the other brokers of a new cluster may be about to join.
  const brokers = target.image().brokers.size;
  const missing = topics
    .filter(({ name }) => !exists(name))
    .map((topic) => ((topic.replicationFactor ?? 0) > brokers ? { ...topic, replicationFactor: undefined } : topic));
  const encoded: { readonly topic: string; readonly records: CheckedRecords; readonly parts: Part[] }[] = [];
  let moved: Promise<ReadonlyMap<number, number>> | undefined;
  const begun = new Map<string, (record: RecordToAppend) => boolean>();
  for (const [topic, given] of all.flatMap((contents) => Object.entries(contents.records ?? {}))) {
    if (exists(topic) && (keptTopics?.has(topic) ?? true) && mark?.topics.has(topic) !== true) continue;
    if (mark?.topics.has(topic) === true && exists(topic) && !begun.has(topic))
      begun.set(topic, await missingRecordsOf(target, topic, () => refuseOtherRecords(topic, mark)));
    // In place, because the list knows the lines of its records.
    if (
      !isRecordFile(given) &&
      isFromFile(given) &&
      given.some((each) => isPlainObject(each) && (each.schema ?? each.keySchema) !== undefined)
    ) {
      const ids = await (moved ??= movedIds(target, all));
      if (ids.size > 0)
        Object.assign(
          given,
          given.map((each) => withMovedIds(each, ids)),
        );
    }
    const records = new CheckedRecords((place) =>
      isRecordFile(given) ? `${given.file}, line ${place}` : placeInList(topic, given, place),
    );
    for await (const some of recordsInSteps(target, topic, given, onWarning))
      records.add(begun.has(topic) ? some.filter((record) => begun.get(topic)?.(record)) : some);
    const parts = isRecordFile(given) ? [...records.partsWithoutSchemaId].sort() : unencodedParts(given);
    encoded.push({ topic, records, parts });
  }
  const initScriptTopics = encoded.map(({ topic }) => topic).filter((topic) => exists(topic) && !begun.has(topic));
  if (missing.length + initScriptTopics.length > 0) mark?.begin({ topics: encoded.map(({ topic }) => topic) });
  undo.push(async () => {
    const created = missing.map(({ name }) => name).filter(exists);
    if (created.length > 0) allSucceeded(await deleteTopics(target.client, created));
  });
  const problems: string[] = [];
  await createMissingTopics(target, missing, ({ message }) => problems.push(message));
  if (problems.length > 0) throw new Error(problems.join('\n'));
  for (const { topic, records, parts } of encoded) {
    await refuseUnencoded(target, topic, parts);
    await refuseExpired(target, topic, records.oldestMs);
  }
  // These topics stay after a failure, and with them the mark, so that the next start loads the rest.
  if (mark !== undefined && initScriptTopics.length > 0)
    undo.push(() => Promise.reject(new Error(`any records that were loaded into ${initScriptTopics.join(', ')}`)));
  for (const { topic, records } of encoded)
    for (const some of records.take())
      await appendRecords(target, topic, some, (at) => records.nameOf(some[at]?.place ?? 0));
}

function refuseOtherRecords(topic: string, { path }: LoadMark): never {
  throw new Error(
    `records may be missing in ${topic}, because an earlier start ended while it loaded them, and the topic has other records than ` +
      `these contents. To load them again, delete the data folder. To keep the topic as it is, delete ${path}`,
  );
}

async function refuseExpired({ client, clock }: ClusterAccess, topic: string, oldestMs: number): Promise<void> {
  if (oldestMs === Infinity) return;
  const problem = (await expiryCheckOf(client, topic, clock.now()))(oldestMs);
  if (problem !== undefined) throw new Error(`${problem}. Give the topic the config retention.ms: -1`);
}

function offsetsOf(target: ClusterAccess, groupId: string, offsets: OffsetsToCommit): PartitionOffset[] {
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

async function addGroup(target: ClusterAccess, groupId: string, given: OffsetsToCommit, undo: Undo): Promise<void> {
  const { client } = target;
  if ((await offsetsOfGroup(target, groupId)).length > 0) return;
  const results = await commitOffsets(client, groupId, offsetsOf(target, groupId, given));
  if (results.some(({ error }) => error === undefined))
    undo.push(async () => allSucceeded(await deleteGroups(client, [groupId])));
  allSucceeded(results);
}

/** A limit that exists keeps its value. */
async function addQuotas({ client }: ClusterAccess, quotas: Wanted['quotas'], undo: Undo): Promise<void> {
  for (const { entity, values, current } of await withCurrentValues(client, quotas)) {
    const missing = Object.entries(values).filter(([name]) => current[name] === undefined);
    if (missing.length === 0) continue;
    const [result] = await alterQuotas(client, [{ entity, values: Object.fromEntries(missing) }]);
    if (result?.error !== undefined) throw new Error(`the quota of ${entityText(entity)}: ${result.error.message}`);
    undo.push(() =>
      alterQuotas(client, [{ entity, values: Object.fromEntries(missing.map(([name]) => [name, null])) }]),
    );
  }
}

async function addAcls(target: ClusterAccess, acls: readonly Acl[], undo: Undo): Promise<void> {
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
