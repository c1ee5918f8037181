import type { Broker } from '../../compat-tests/brokers.ts';
import { assert } from '../../src/base/index.ts';
import { Fetch, ListOffsets, Produce } from '../../src/wire/messages/index.ts';
import { batchOf, createTopic } from '../../test/kit/requests.ts';
import type { WireClient } from '../../test/kit/wire-client.ts';
import { longestTurns, ONLY_KAFKA, type Watch } from './longest-turns.ts';
import type { Workload } from './workload.ts';

const name = 'wide';
const ALL = Array.from({ length: 4_000 }, (_, index) => index);

async function produce(wire: WireClient): Promise<void> {
  const records = batchOf(['x'.repeat(100)]);
  const topicData = [{ name, partitionData: ALL.map((index) => ({ index, records })) }];
  const request = { transactionalId: null, acks: -1, timeoutMs: 60_000, topicData };
  const [topic] = (await wire.request(Produce, 9, request)).responses;
  assert(topic?.partitionResponses.every(({ errorCode }) => errorCode === 0) === true, 'all batches are appended');
}

async function fetch(wire: WireClient): Promise<void> {
  const partitions = ALL.map((partition) => ({ partition, fetchOffset: 0, partitionMaxBytes: 1_000_000 }));
  const request = { maxWaitMs: 500, minBytes: 1, topics: [{ topic: name, partitions }] };
  const [topic] = (await wire.request(Fetch, 12, request)).responses;
  assert(topic?.partitions.every(({ records }) => records?.length) === true, 'all partitions return records');
}

async function search(wire: WireClient): Promise<void> {
  const partitions = ALL.map((partitionIndex) => ({ partitionIndex, timestamp: 1 }));
  const [topic] = (await wire.request(ListOffsets, 7, { replicaId: -1, topics: [{ name, partitions }] })).topics;
  assert(topic?.partitions.every(({ offset }) => offset === 0) === true, 'all first records are found');
}

async function sendAll(watch: Watch, broker: Broker): Promise<void> {
  await watch('CreateTopics', (wire) => createTopic(wire, name, ALL.length));
  const requests = Object.entries({ Produce: produce, Fetch: fetch, 'search by time': search });
  for (const [what, send] of requests) await watch(what, send);
  for (const [what, send] of requests) {
    assert((await broker.down()) === 0, 'the broker stops cleanly');
    await broker.up();
    await watch(`${what} right after a restart`, send);
  }
}

export const wideRequests: Workload = {
  title: 'longest turn of a first request for 4,000 partitions',
  rounds: 3,
  prepare: (checkout) => Promise.resolve({ measure: () => longestTurns(checkout, ONLY_KAFKA, sendAll) }),
};
