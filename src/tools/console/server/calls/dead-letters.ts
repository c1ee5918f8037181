import { asError, counted, isError, messageOf } from '../../../../base/index.ts';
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
  const written: Letter[] = [];
  const delivered: Letter[] = [];
  const reports: ProducerOptions = {
    onIncident: ({ message }) => incidents.push(message),
    onDelivered: (at) => delivered.push(written[at] as Letter),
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
      const state = noted?.(letter);
      const repeat = state === undefined ? doubt : REPEATS[state];
      if (repeat !== undefined) count(repeats, repeat);
      if (repeat !== undefined && !input.isSet('again')) continue;
      count(sent, record.topic);
      records.set({ partition, offset, leaderEpoch }, record);
    }
    if (producer === undefined) return true;
    await notes?.note('begun', [...records.keys()]);
    for (const [letter, record] of records)
      if (!producer.write(record, written.push(letter) - 1)) await producer.drained();
    return true;
  }

  async function noteDelivered(): Promise<void> {
    await producer?.confirm();
    if (incidents[0] !== undefined) throw new Error(incidents[0]);
    await notes?.note('done', delivered.splice(0));
  }

  try {
    if (input.has('incarnation') && input.text('incarnation') !== incarnation)
      throw new Error('the topic was replaced after the preview');
    const step = await stepThroughCommitted(scan, send);
    await producer?.flush();
    await noteDelivered();
    return { ...step, sent: [...sent], skipped: [...skipped], repeats: [...repeats] };
  } catch (error) {
    if (producer === undefined) throw error;
    // The number of acknowledged records is final after this.
    await producer.flush().catch(() => undefined);
    // Without this note they count as doubtful.
    await noteDelivered().catch(() => undefined);
    const failure = `${messageOf(error)}; the last step had sent at least ${counted(producer.delivered, 'record')}`;
    return { ...scan.step([]), sent: [], skipped: [], repeats: [], failure };
  }
}

export const deadLetterCalls: Handlers<'planResend' | 'resend'> = {
  planResend: (session, input) => resend(session, input, false),
  resend: (session, input) => session.resending.run(() => resend(session, input, true)),
};
