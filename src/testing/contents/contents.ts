/** Puts topics, users and committed offsets into a broker, and reads them from files. */
import { pbkdf2Sync } from 'node:crypto';
import { diskFileSystem, systemRandom, type FileError } from '../../base/index.ts';
import { ErrorCode, errorName } from '../../wire/index.ts';
import { AlterUserScramCredentials, FindCoordinator, OffsetCommit } from '../../wire/messages/index.ts';
import type { Contents, OffsetsToCommit } from '../api/index.ts';
import { checkProperties, checkValues, type PropertyTypes } from '../input/checks.ts';
import { offsetsOfGroup } from '../access/groups.ts';
import { produce } from '../records/producing.ts';
import type { Broker } from '../../broker/index.ts';
import { withTargetOf, type TestTarget } from '../access/target.ts';
import { createTopics } from '../access/topics.ts';

const FIRST_VERSION_WITH_TOPIC_IDS = 10;

export const contentsProperties: PropertyTypes<keyof Contents> = {
  topics: ['array'],
  records: ['object'],
  users: ['object'],
  groups: ['object'],
};

/** The contents for a broker cannot be read or created. */
export class ContentsError extends Error {
  override name = 'ContentsError';
}

/** Adds contents to a broker. Existing topics, with their records, and existing groups are not changed. */
export async function fill(broker: TestTarget, all: readonly Contents[]): Promise<void> {
  const existing = new Set([...broker.current.image().topics].map(({ name }) => name));
  try {
    for (const { topics = [], records = {}, users = {}, groups = {} } of all) {
      checkValues('topics', topics, ['string', 'object']);
      checkValues('records', records, ['array']);
      checkValues('users', users, ['string']);
      checkValues('groups', groups, ['object']);
      const missing = topics.filter((topic) => !existing.has(typeof topic === 'string' ? topic : topic.name));
      if (missing.length > 0) await createTopics(broker, missing);
      for (const [topic, ofTopic] of Object.entries(records))
        if (!existing.has(topic)) await produce(broker, topic, ofTopic);
      if (Object.keys(users).length > 0) await addUsers(broker, users);
      for (const [groupId, offsets] of Object.entries(groups))
        if ((await offsetsOfGroup(broker, groupId)).length === 0) await commitOffsets(broker, groupId, offsets);
    }
  } catch (cause) {
    throw new ContentsError((cause as Error).message, { cause });
  }
}

/** @internal For the command: fills a running broker from JSON files. */
export async function fillFromFiles(broker: Broker, files: readonly string[]): Promise<void> {
  await withTargetOf(broker, (target) => fill(target, files.map(readContents)));
}

/** Reads a JSON file. Throws an error with the path and the reason. */
export function readContents(path: string): Contents {
  let text: string;
  try {
    text = diskFileSystem.readFile(path).toString();
  } catch (cause) {
    throw new ContentsError(`${path} cannot be read: ${(cause as FileError).code}`, { cause });
  }
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (error) {
    // The message of JSON.parse quotes a part of the text, with its line breaks.
    const message = (error as Error).message.replace(/\s+/g, ' ');
    throw new ContentsError(`${path} is not JSON: ${message}`, { cause: error });
  }
  try {
    checkProperties(path, value, contentsProperties);
  } catch (cause) {
    throw new ContentsError((cause as Error).message, { cause });
  }
  return value as Contents;
}

/** SCRAM mechanisms with Kafka's numbers and OpenSSL's names. */
const MECHANISMS = [
  { mechanism: 1, digest: 'sha256', bytes: 32 },
  { mechanism: 2, digest: 'sha512', bytes: 64 },
] as const;
/** The minimum of Apache Kafka. */
const ITERATIONS = 4_096;
const SALT_BYTES = 16;

/** One request for each mechanism, because a request may change a user only once. */
async function addUsers(broker: TestTarget, users: Readonly<Record<string, string>>): Promise<void> {
  for (const { mechanism, digest, bytes } of MECHANISMS) {
    const upsertions = Object.entries(users).map(([name, password]) => {
      const salt = systemRandom.bytes(SALT_BYTES);
      const saltedPassword = pbkdf2Sync(password.normalize('NFKC'), salt, ITERATIONS, bytes, digest);
      return { name, mechanism, iterations: ITERATIONS, salt, saltedPassword };
    });
    const { results } = await broker.current.request(AlterUserScramCredentials, { deletions: [], upsertions });
    for (const { user, errorCode, errorMessage } of results)
      if (errorCode !== ErrorCode.NONE) throw new Error(`user ${user}: ${errorMessage ?? errorName(errorCode)}`);
  }
}

async function commitOffsets(broker: TestTarget, groupId: string, offsets: OffsetsToCommit): Promise<void> {
  // Creates `__consumer_offsets`.
  await broker.current.request(FindCoordinator, { coordinatorKeys: [groupId] });
  const what = `groups.${groupId}`;
  checkValues(what, offsets, ['number', 'array']);
  const topics = Object.entries(offsets).map(([name, ofTopic]) => {
    if (typeof ofTopic !== 'number') checkValues(`${what}.${name}`, ofTopic, ['number']);
    const topic = broker.current.image().topics.byName(name);
    if (topic === undefined) throw new Error(`group ${groupId} has offsets of ${name}, which does not exist`);
    const byPartition = typeof ofTopic === 'number' ? topic.partitions.map(() => ofTopic) : ofTopic;
    return {
      topicId: topic.id,
      partitions: byPartition.map((committedOffset, partitionIndex) => ({
        partitionIndex,
        committedOffset,
        committedMetadata: '',
      })),
    };
  });
  const request = { groupId, memberId: '', topics };
  const answer = await broker.client.toCoordinator('group', groupId, OffsetCommit, request, {
    maxVersion: FIRST_VERSION_WITH_TOPIC_IDS,
    errorCodeOf: ({ topics }) => topics[0]?.partitions[0]?.errorCode,
  });
  const failed = answer.topics.flatMap(({ partitions }) => partitions).find(({ errorCode }) => errorCode !== 0);
  if (failed !== undefined)
    throw new Error(`offset of group ${groupId}, partition ${failed.partitionIndex}: ${errorName(failed.errorCode)}`);
}
