/** Requests in the versions that Kafka 4 has removed. */
import { removedMessages } from '../../src/server/imitation/removed/messages.ts';
import type { Infer, Message } from '../../src/wire/index.ts';
import { apis, Fetch, Produce } from '../../src/wire/messages/index.ts';
import { batchesOf, recordsOf } from '../../src/wire/records/index.ts';
import type { WireClient } from './wire-client.ts';

/** Sends a request in a removed or a current version. The response can have fields that its type lacks. */
export function requestIn<P extends Message>(
  wire: WireClient,
  { request }: { readonly request: Message; readonly response: P },
  version: number,
  body: object,
): Promise<Infer<P>> {
  const api = apis.get(request.apiKey);
  if (api === undefined) throw new Error(`${request.name} has no API`);
  return wire.request(version < request.versions[0] ? removedMessages(api) : api, version, body as never) as never;
}

/** Writes to partition 0. */
export async function produceIn(wire: WireClient, version: number, name: string, records: Buffer) {
  const topicData = [{ name, partitionData: [{ index: 0, records }] }];
  const { responses } = await requestIn(wire, Produce, version, { acks: -1, timeoutMs: 30_000, topicData });
  return responses[0]?.partitionResponses[0];
}

/** Reads the complete batches of partition 0. */
export async function fetchIn(
  wire: WireClient,
  version: number,
  topic: string,
  fetchOffset = 0,
  partitionMaxBytes = 1_000_000,
) {
  const topics = [{ topic, partitions: [{ partition: 0, fetchOffset, partitionMaxBytes }] }];
  const { responses } = await requestIn(wire, Fetch, version, { replicaId: -1, maxWaitMs: 0, minBytes: 0, topics });
  const { errorCode, highWatermark, records } = responses[0]?.partitions[0] ?? {};
  const messages = [...batchesOf(records ?? Buffer.alloc(0))].flatMap((batch) =>
    recordsOf(batch, { maxBytes: 10_000_000 }).map(({ offset, timestampMs, key, value }) => ({
      magic: batch.magic,
      compression: batch.compressionType,
      isValid: batch.isValid(),
      offset,
      timestampMs,
      key: key?.toString(),
      value: value?.toString(),
    })),
  );
  return { errorCode, highWatermark, messages, hasBytes: (records?.length ?? 0) > 0 };
}
