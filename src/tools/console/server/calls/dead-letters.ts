import { createHash } from 'node:crypto';
import { asError, counted, isError, messageOf, occurrences } from '../../../../base/index.ts';
import {
  describeTopics,
  Producer,
  topicRights,
  type Client,
  type ProducerOptions,
  type ProducerRecord,
} from '../../../../client/index.ts';
import { originOf, revived, type ShownRecord } from '../../../readable-records/index.ts';
import type { Resending } from '../../api.ts';
import type { Handlers } from '../call.ts';
import type { Fields } from '../fields.ts';
import { stateOf } from '../internal-topics.ts';
import { scanOf, stepThroughCommitted } from '../scan.ts';
import { SentBack, type Letter } from '../sent-back.ts';
import type { Session } from '../session.ts';

/** Limit of the different results in a step. Each topic in a header costs two requests. */
const MAX_TOPICS = 100;

const REPEATS = {
  done: 'sent back before',
  begun: 'an earlier sending has failed or still runs, and may have sent them',
};

/** Several groups can fail on one record. Its content is part of the name, because a topic can have been created again. */
function originalOf(letter: ShownRecord, { key, value }: ProducerRecord): string | undefined {
  const { topic, partition, offset } = originOf(letter) ?? {};
  if (partition === undefined || offset === undefined) return undefined;
  return createHash('sha256')
    .update(`${topic} ${partition} ${offset} ${key?.length} `)
    .update(key ?? '')
    .update(value ?? '')
    .digest('base64url')
    .slice(0, 22);
}

/** The number of partitions, or the reason why the topic takes no records. */
async function destination(client: Client, name: string): Promise<number | string> {
  if (!/^[\w.-]{1,249}$/.test(name)) return 'the name of the destination is no valid topic';
  const [topic] = await describeTopics(client, [name]);
  if (topic === undefined || topic.error !== undefined) return topic?.error?.message ?? `${name} does not exist`;
  if (topic.isInternal || (await stateOf(client, name)).contents !== undefined) return `${name} is an internal topic`;
  return (await topicRights(client, name))('Write') ? topic.partitions.length : `no ACL allows writing to ${name}`;
}

/** One step of the preview, or one of the sending. Both choose the records in the same way. */
async function resend(session: Session, input: Fields, sends: boolean): Promise<Resending> {
  const client = session.actionClient;
  const incidents: string[] = [];
  const written: (Letter & { readonly topic: string })[] = [];
  const delivered: typeof written = [];
  const origins = input.has('runId') ? session.resentOrigins.take(input.text('runId')) : new Set<string>();
  const reports: ProducerOptions = {
    onIncident: ({ message }) => incidents.push(message),
    onDelivered: (at) => delivered.push(written[at] as (typeof written)[number]),
  };
  const producer = sends ? new Producer(client, reports) : undefined;
  const chosen = input.has('places')
    ? new Map(
        input
          .list('places')
          .map((each) => [
            `${each.whole('partition')} ${each.whole('offset')}`,
            each.optionalWhole('timestampMs', -Infinity, Infinity),
          ]),
      )
    : undefined;
  const fallback = input.has('to')
    ? { topic: input.text('to'), partition: undefined, offset: undefined, isOfShareGroup: false }
    : undefined;
  const destinations = new Map<string, number | string>();
  const sent = new Map<string, number>();
  const skipped = new Map<string, number>();
  const repeats = new Map<string, number>();
  const count = (counts: Map<string, number>, name: string): void => void counts.set(name, (counts.get(name) ?? 0) + 1);

  async function recordFor(letter: ShownRecord): Promise<ProducerRecord | string> {
    const seenMs = chosen?.get(`${letter.partition} ${letter.offset}`) ?? letter.timestampMs;
    if (seenMs !== letter.timestampMs) return 'another record has replaced the selected one';
    const origin = originOf(letter) ?? fallback;
    if (origin === undefined) return 'no header names the original topic';
    if (origin.topic === letter.topic)
      return origin === fallback ? 'they are in that topic' : 'the header names this topic';
    if (!destinations.has(origin.topic)) {
      if (destinations.size === MAX_TOPICS) return `the headers name more than ${MAX_TOPICS} topics`;
      const found = await destination(client, origin.topic);
      destinations.set(origin.topic, found);
      if (typeof found === 'number') await producer?.open(origin.topic);
    }
    const partitions = destinations.get(origin.topic) ?? 0;
    return typeof partitions === 'string' ? partitions : revived(client, letter, origin, partitions);
  }

  const scan = await scanOf(session, input, client);
  const { incarnation } = scan.step([]);
  const sentBack = await SentBack.read(client, `${input.text('topic')} ${incarnation}`).catch(asError);
  const notes = isError(sentBack) ? undefined : sentBack;
  const doubt = isError(sentBack) ? `whether they were sent back before is unknown: ${sentBack.message}` : undefined;

  async function send(letters: readonly ShownRecord[]): Promise<true> {
    const noted = notes?.statesOf(letters);
    const records = new Map<Letter, ProducerRecord>();
    for (const letter of letters) {
      const { partition, offset, leaderEpoch } = letter;
      if (chosen?.has(`${partition} ${offset}`) === false) continue;
      const record = await recordFor(letter);
      if (typeof record === 'string') {
        count(skipped, record);
        continue;
      }
      const original = originalOf(letter, record);
      const state = noted?.(letter) ?? notes?.stateOfOriginal(original);
      if (original !== undefined && origins.has(original)) {
        count(skipped, 'another of these dead letters stands for the same record');
        continue;
      }
      if (original !== undefined) origins.add(original);
      const repeat = state === undefined ? doubt : REPEATS[state];
      if (repeat !== undefined) count(repeats, repeat);
      if (repeat !== undefined && !input.isSet('again')) continue;
      count(sent, record.topic);
      records.set({ partition, offset, leaderEpoch, original }, record);
    }
    if (producer === undefined) return true;
    await notes?.note('begun', [...records.keys()]);
    for (const [letter, record] of records)
      if (!producer.write(record, written.push({ ...letter, topic: record.topic }) - 1)) await producer.drained();
    return true;
  }

  async function noteDelivered(): Promise<void> {
    await producer?.confirm();
    if (incidents[0] !== undefined) throw new Error(incidents[0]);
    await notes?.note('done', delivered);
  }

  try {
    if (input.has('incarnation') && input.text('incarnation') !== incarnation)
      throw new Error('the topic was replaced after the preview');
    const step = await stepThroughCommitted(scan, send);
    await producer?.flush();
    await noteDelivered();
    return {
      ...step,
      runId: session.resentOrigins.keep(origins),
      sent: [...sent],
      skipped: [...skipped],
      repeats: [...repeats],
    };
  } catch (error) {
    if (producer === undefined) throw error;
    // The number of acknowledged records is final after this.
    await producer.flush().catch(() => undefined);
    // Without this note they count as doubtful.
    await noteDelivered().catch(() => undefined);
    const unconfirmed = written.length - delivered.length;
    const failure = `${unconfirmed > 0 ? `${counted(unconfirmed, 'more record')} got no confirmation. ` : ''}The failure: ${messageOf(error)}`;
    const arrived = [...occurrences(delivered.map(({ topic }) => topic))];
    return { ...scan.step([]), runId: '', sent: arrived, skipped: [], repeats: [], failure };
  }
}

export const deadLetterCalls: Handlers<'planResend' | 'resend'> = {
  planResend: (session, input) => resend(session, input, false),
  resend: (session, input) => session.resending.run(() => resend(session, input, true)),
};
