import { allSucceeded, createTopics, describeTopics, isMissingTopic, Producer } from '../../../client/index.ts';
import { deadLetterOf } from '../../readable-records/index.ts';
import type { Range } from '../api.ts';
import { Fields } from './fields.ts';
import { unprotected } from './internal-topics.ts';
import { Refusal } from './refusal.ts';
import { scanOf, stepThroughCommitted } from './scan.ts';
import type { Session } from './session.ts';

/** Copies the committed records of a range to a dead-letter topic. Resolves to their number once all are acknowledged. */
export async function copySkipped(
  session: Session,
  group: string,
  { topic, ...range }: Range & { readonly topic: string },
  to: string,
): Promise<number> {
  const client = session.actionClient;
  if (to === topic) throw new Refusal('invalid', 'the dead-letter topic must be another topic');
  const [target] = await describeTopics(client, [await unprotected(client, to)]);
  if (isMissingTopic(target?.error?.code)) allSucceeded(await createTopics(client, [{ name: to }]));
  const incidents: string[] = [];
  const producer = new Producer(client, { onIncident: ({ message }) => incidents.push(message) });
  for (let rest: readonly Range[] = [range]; rest.length > 0;) {
    const scan = await scanOf(session, new Fields({ topic, partition: range.partition, rest }), client);
    if (scan.stableEnd(range.partition) < range.end)
      throw new Refusal('invalid', 'nothing was skipped, because an open transaction hides the records from a copy');
    const step = await stepThroughCommitted(scan, async (records) => {
      await producer.send(records.map((each) => deadLetterOf(each, to, `Skipped for the group ${group}`)));
      return true;
    });
    incidents.push(...step.gaps);
    rest = step.rest;
  }
  await producer.confirm();
  if (incidents[0] !== undefined)
    throw new Refusal('failed', `nothing was skipped, because the copy can be incomplete: ${incidents[0]}`);
  return producer.delivered;
}
