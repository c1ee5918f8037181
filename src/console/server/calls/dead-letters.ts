import { counted, messageOf } from '../../../base/index.ts';
import { describeTopics, Producer, topicRights, type Client, type ProducerRecord } from '../../../client/index.ts';
import { originOf, revived, type ShownRecord } from '../../../readable-records/index.ts';
import type { Resending } from '../../api.ts';
import type { Handlers } from '../call.ts';
import type { Fields } from '../fields.ts';
import { isInternal } from '../internal-topics.ts';
import { scanOf, stepThroughCommitted } from '../scan.ts';
import type { Session } from '../session.ts';

/** Limit of the different results in a step. Each topic in a header costs two requests. */
const MAX_TOPICS = 100;

/** The number of partitions, or the reason why the topic takes no records. */
async function destination(client: Client, name: string): Promise<number | string> {
  if (!/^[\w.-]{1,249}$/.test(name)) return 'the header names no valid topic';
  const [topic] = await describeTopics(client, [name]);
  if (topic === undefined || topic.error !== undefined) return topic?.error?.message ?? `${name} does not exist`;
  if (isInternal(topic)) return `${name} is an internal topic`;
  return (await topicRights(client, name))('Write') ? topic.partitions.length : `no ACL allows writing to ${name}`;
}

/** One step of the preview, or with a producer one of the sending. Both choose the records in the same way. */
async function resend(session: Session, input: Fields, producer?: Producer): Promise<Resending> {
  const client = session.actionClient;
  const chosen = input.has('places')
    ? new Set(input.list('places').map((each) => `${each.whole('partition')} ${each.whole('offset')}`))
    : undefined;
  const destinations = new Map<string, number | string>();
  const sent = new Map<string, number>();
  const skipped = new Map<string, number>();
  const count = (counts: Map<string, number>, name: string): void => void counts.set(name, (counts.get(name) ?? 0) + 1);

  async function recordFor(letter: ShownRecord): Promise<ProducerRecord | string> {
    const origin = originOf(letter);
    if (origin === undefined) return 'no header names the original topic';
    if (origin.topic === letter.topic) return 'the header names this topic';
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
  const incarnation = input.has('incarnation') ? input.text('incarnation') : undefined;
  try {
    if (scan.step([]).incarnation !== (incarnation ?? scan.step([]).incarnation))
      throw new Error('the topic was replaced after the preview');
    const step = await stepThroughCommitted(scan, async (letters) => {
      for (const letter of letters) {
        if (chosen?.has(`${letter.partition} ${letter.offset}`) === false) continue;
        const record = await recordFor(letter);
        count(...(typeof record === 'string' ? ([skipped, record] as const) : ([sent, record.topic] as const)));
        if (typeof record !== 'string' && producer?.write(record) === false) await producer.drained();
      }
      return true;
    });
    await producer?.flush();
    return { ...step, sent: [...sent], skipped: [...skipped] };
  } catch (error) {
    if (producer === undefined) throw error;
    // The number of acknowledged records is final after this.
    await producer.flush().catch(() => undefined);
    const failure = `${messageOf(error)}; the last step had sent at least ${counted(producer.delivered, 'record')}`;
    return { ...scan.step([]), sent: [], skipped: [], failure };
  }
}

export const deadLetterCalls: Handlers<'planResend' | 'resend'> = {
  planResend: (session, input) => resend(session, input),
  resend: (session, input) => resend(session, input, new Producer(session.actionClient)),
};
