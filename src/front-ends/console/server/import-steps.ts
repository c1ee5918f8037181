import { messageOf } from '../../../base/index.ts';
import { Producer, type Client, type ProducerRecord } from '../../../client/index.ts';
import type { ImportStep } from '../api.ts';

/** After this time, a step reports its progress, ms. */
const STEP_MS = 300;

/** Such as `3, 7-9`. */
function runsText(sorted: readonly number[]): string {
  return sorted
    .map((each, at) => (sorted[at - 1] !== each - 1 ? `, ${each}` : sorted[at + 1] === each + 1 ? '' : `-${each}`))
    .join('')
    .slice(2);
}

/**
 * Returns a function that sends the next records of an import, and waits for their acknowledgements.
 * @param lineOfLast undefined if records share a line, so that only their numbers tell them apart
 */
export function importSteps(
  client: Client,
  topic: string,
  records: AsyncGenerator<ProducerRecord>,
  count: number,
  lineOfLast: (() => number) | undefined,
): () => Promise<ImportStep> {
  const incidents: string[] = [];
  const unconfirmed = new Set<number>();
  const producer = new Producer(client, {
    onIncident: ({ message }) => incidents.push(message),
    onDelivered: (place) => unconfirmed.delete(place),
  });
  const unit = lineOfLast === undefined ? 'record' : 'line';
  let [written, last] = [0, 0];
  return async () => {
    try {
      await producer.open(topic);
      for (const deadline = client.deadline(STEP_MS); written < count && deadline.leftMs > 0;) {
        const record = (await records.next()).value as ProducerRecord;
        written++;
        unconfirmed.add((last = lineOfLast?.() ?? written));
        if (!producer.write(record, last)) await producer.drained();
      }
      await producer.flush();
      await producer.confirm();
      if (incidents[0] !== undefined) throw new Error(incidents[0]);
      const isDone = written === count;
      return { sent: producer.delivered, isDone, ...(!isDone && { upTo: `${unit} ${last}` }) };
    } catch (error) {
      await producer.flush().catch(() => undefined);
      const sentences = [
        `${producer.failure === undefined ? 'It has failed' : `It has failed at ${unit} ${producer.failure.tag}`}: ${messageOf(error)}`,
        unconfirmed.size > 0 && `These ${unit}s got no confirmation: ${runsText([...unconfirmed])}`,
        written > 0 && written < count && `The records after ${unit} ${last} were not sent`,
      ];
      return { sent: producer.delivered, isDone: true, failure: `${sentences.filter(Boolean).join('. ')}.` };
    }
  };
}
