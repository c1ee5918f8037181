import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Broker } from '../../compat-tests/brokers.ts';
import { assert } from '../../src/base/index.ts';
import { Fetch, ListOffsets, Produce } from '../../src/wire/messages/index.ts';
import { batchOf, createTopic } from '../../test/kit/requests.ts';
import { WireClient } from '../../test/kit/wire-client.ts';
import { startProbe, takeLongest, watchedNode } from './turns.ts';
import { startWords, type Figures, type Workload } from './workload.ts';

const name = 'wide';
const ALL = Array.from({ length: 4_000 }, (_, index) => index);
/** For the work that follows a start or a response. */
const SETTLE_MS = 1_500;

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

async function measure(checkout: string): Promise<Figures> {
  const folder = mkdtempSync(join(tmpdir(), 'ottla-waits-'));
  const file = join(folder, 'broker');
  const flags = ['--no-metrics', '--no-schema-registry', '--no-console'];
  const broker = await Broker.startOther([...watchedNode(file), ...startWords(checkout), ...flags]);
  const idle = startProbe(join(folder, 'idle'));
  await sleep(SETTLE_MS);
  await idle.take();
  const figures: Record<string, number> = {};
  const watch = async (what: string, send: (wire: WireClient) => Promise<unknown>): Promise<void> => {
    const wire = await WireClient.connect(broker.port);
    await takeLongest(broker.pid, file);
    await send(wire);
    await sleep(SETTLE_MS);
    figures[`${what}, ms`] = (await takeLongest(broker.pid, file)).turnMs;
    wire.close();
  };
  await watch('CreateTopics', (wire) => createTopic(wire, name, ALL.length));
  const requests = Object.entries({ Produce: produce, Fetch: fetch, 'search by time': search });
  for (const [what, send] of requests) await watch(what, send);
  for (const [what, send] of requests) {
    assert((await broker.down()) === 0, 'the broker stops cleanly');
    await broker.up();
    await watch(`${what} right after a restart`, send);
  }
  figures['longest pause of an idle process, ms'] = (await idle.take()).turnMs;
  idle.stop();
  await broker.kill();
  await broker.dispose();
  rmSync(folder, { recursive: true });
  return figures;
}

export const wideRequests: Workload = {
  title: 'longest turn of a first request for 4,000 partitions',
  rounds: 3,
  prepare: (checkout) => Promise.resolve({ measure: () => measure(checkout) }),
};
