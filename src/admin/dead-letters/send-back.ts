/** Sends dead letters back to their topics. A preview and the sending choose the records in the same way. */
import { asError, counted, messageOf, occurrences } from '../../base/index.ts';
import {
  describeTopics,
  isCausedByRecord,
  Producer,
  topicRights,
  type Client,
  type ConsumedRecord,
  type ProducerRecord,
} from '../../client/index.ts';
import { clusterTime } from '../counting/cluster-time.ts';
import { originOf, revived } from './headers.ts';
import { bytesOf, SIZE_LIMIT, sizeLimitOf } from './record-size.ts';
import { SentBack, type SentLetter } from './sent-back.ts';

interface SendBackRequest {
  /** Names the topic of the dead letters, and differs from the name for an earlier topic. */
  readonly source: string;
  /** False for a preview. */
  readonly sends: boolean;
  /** The topic for the records whose headers name none. */
  readonly to: string | undefined;
  /** Includes the dead letters that were, or may have been, sent back before. */
  readonly again: boolean;
  /** The original records that this run has met so far. */
  readonly originals: Set<string>;
  readonly isInternal: (topic: string) => Promise<boolean>;
}

type Counts = readonly (readonly [name: string, count: number])[];

/** The numbers of dead letters by destination, and by the reason why they have none. */
export interface SendBackResult {
  readonly sent: Counts;
  readonly skipped: Counts;
  /** Those that may arrive twice. `sent` has them only with `again`. */
  readonly repeats: Counts;
  /** `sent` then has the acknowledged records. */
  readonly failure?: string;
}

/** Returns the reason why the caller leaves a dead letter out. */
type Objection = (letter: ConsumedRecord) => string | undefined;
/** Takes dead letters of one partition, in order. */
type Take = (letters: readonly ConsumedRecord[], objection?: Objection) => Promise<void>;

/** Limit of the different destinations. Each costs three requests. */
const MAX_TOPICS = 100;

/** The only reason to leave out a dead letter whose record is not missing afterwards. */
export const SAME_ORIGINAL = 'another of these dead letters stands for the same record';
export const NO_ORIGIN = 'no header names the original topic';
const REPEATS = {
  done: 'sent back before',
  begun: 'an earlier sending has failed or still runs, and may have sent them',
};

/** Several groups can fail on one record. A topic can have been created again, so its id and the content are part of the name. */
function originalOf(letter: ConsumedRecord, { key, value }: ProducerRecord, topicId: string): string | undefined {
  const { topic, partition, offset } = originOf(letter) ?? {};
  if (partition === undefined || offset === undefined) return undefined;
  return process
    .getBuiltinModule('node:crypto')
    .createHash('sha256')
    .update(`${topic} ${topicId} ${partition} ${offset} ${key?.length} `)
    .update(key ?? '')
    .update(value ?? '')
    .digest('base64url')
    .slice(0, 22);
}

/** A text is the reason why the topic takes no records. */
type Destination = { readonly id: string; readonly partitions: number; readonly maxBytes: number } | string;

async function destination(client: Client, name: string, { isInternal }: SendBackRequest): Promise<Destination> {
  if (!/^[\w.-]{1,249}$/.test(name)) return 'the name of the destination is no valid topic';
  const [topic] = await describeTopics(client, [name]);
  if (topic === undefined || topic.error !== undefined) return topic?.error?.message ?? `${name} does not exist`;
  if (topic.isInternal || (await isInternal(name))) return `${name} is an internal topic`;
  if (!(await topicRights(client, name))('Write')) return `no ACL allows writing to ${name}`;
  return { id: topic.id, partitions: topic.partitions.length, maxBytes: await sizeLimitOf(client, name) };
}

/**
 * Only a preview rejects. A record that its topic refuses is left out, and does not stop the others.
 * @param read passes the dead letters to its parameter
 */
export async function sendBack(
  client: Client,
  request: SendBackRequest,
  read: (take: Take) => Promise<void>,
): Promise<SendBackResult> {
  const { source, sends, to, again, originals } = request;
  const problems: string[] = [];
  const written: SentLetter[] = [];
  const delivered: typeof written = [];
  const planned = new Map<string, number>();
  const skipped = new Map<string, number>();
  const repeats = new Map<string, number>();
  const count = (counts: Map<string, number>, name: string): void => void counts.set(name, (counts.get(name) ?? 0) + 1);
  let refused = 0;
  let hasIncident = false as boolean;
  const producer = new Producer(client, {
    onIncident({ message }) {
      hasIncident = true;
      problems.push(message);
    },
    onDelivered: (at) => delivered.push(written[at] as (typeof written)[number]),
    onFailed(error) {
      if (!isCausedByRecord(error)) return void problems.push(error.message);
      refused++;
      count(skipped, error.message);
    },
  });
  const fallback =
    to === undefined ? undefined : { topic: to, partition: undefined, offset: undefined, isOfShareGroup: false };
  const destinations = new Map<string, Destination>();

  async function recordFor(letter: ConsumedRecord): Promise<ProducerRecord | string> {
    const origin = originOf(letter) ?? fallback;
    if (origin === undefined) return NO_ORIGIN;
    const { topic } = origin;
    if (topic === letter.topic) return origin === fallback ? 'they are in that topic' : 'the header names this topic';
    let found = destinations.get(topic);
    if (found === undefined) {
      if (destinations.size === MAX_TOPICS) return `the headers name more than ${MAX_TOPICS} topics`;
      destinations.set(topic, (found = await destination(client, topic, request)));
      if (sends && typeof found !== 'string') await producer.open(topic);
    }
    if (typeof found === 'string') return found;
    const record = await revived(client, letter, origin, found.partitions);
    const isTooLarge = typeof record !== 'string' && bytesOf(record) > found.maxBytes;
    return isTooLarge ? `larger than ${SIZE_LIMIT} of ${topic} (${found.maxBytes})` : record;
  }

  const sentBack = await SentBack.read(client, source).catch(asError);
  const notes = Error.isError(sentBack) ? undefined : sentBack;
  const doubt = Error.isError(sentBack)
    ? `whether they were sent back before is unknown: ${sentBack.message}`
    : undefined;

  const aheadMs = sends ? (await clusterTime(client)) - client.clock.now() : 0;

  const take: Take = async (letters, objection) => {
    const noted = notes?.statesOf(letters);
    const records = new Map<SentLetter, ProducerRecord>();
    for (const letter of letters) {
      const record = objection?.(letter) ?? (await recordFor(letter));
      if (typeof record === 'string') {
        count(skipped, record);
        continue;
      }
      const { id } = destinations.get(record.topic) as Exclude<Destination, string>;
      const original = originalOf(letter, record, id);
      const { partition, offset, leaderEpoch } = letter;
      const sent = { partition, offset, leaderEpoch, original, to: { name: record.topic, id } };
      const state = noted?.(sent) ?? notes?.stateOfOriginal(original);
      if (original !== undefined && originals.has(original)) {
        count(skipped, SAME_ORIGINAL);
        continue;
      }
      if (original !== undefined) originals.add(original);
      const repeat = state === undefined ? doubt : REPEATS[state];
      if (repeat !== undefined) count(repeats, repeat);
      if (repeat !== undefined && !again) continue;
      count(planned, record.topic);
      records.set(sent, record);
    }
    if (!sends) return;
    await notes?.note('begun', [...records.keys()]);
    for (const [letter, record] of records) {
      if (problems[0] !== undefined) throw new Error(problems[0]);
      const timestampMs = client.clock.now() + aheadMs;
      if (!producer.write({ ...record, timestampMs }, written.push(letter) - 1)) await producer.drained();
    }
  };

  if (!sends) return read(take).then(() => ({ sent: [...planned], skipped: [...skipped], repeats: [...repeats] }));
  const stop = (error: unknown): void => void problems.push(messageOf(error));
  await read(take).catch(stop);
  // The number of acknowledged records is final after this.
  await producer.flush().catch(stop);
  await producer.confirm().catch(stop);
  // Without this note they count as doubtful.
  if (!hasIncident) await notes?.note('done', delivered).catch(stop);
  const result = {
    sent: [...occurrences(delivered.map(({ to }) => to.name))],
    skipped: [...skipped],
    repeats: [...repeats],
  };
  const unconfirmed = written.length - delivered.length - refused;
  const rest = unconfirmed > 0 ? `${counted(unconfirmed, 'more record')} got no confirmation. ` : '';
  return problems[0] === undefined ? result : { ...result, failure: `${rest}The failure: ${problems[0]}` };
}
