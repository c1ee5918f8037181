import type { Broker } from '../../compat-tests/brokers.ts';
import { assert } from '../../src/base/index.ts';
import { Fetch, Produce } from '../../src/wire/messages/index.ts';
import { batchOf, createTopic } from '../../test/kit/requests.ts';
import { WireClient } from '../../test/kit/wire-client.ts';
import { longestTurns, ONLY_KAFKA, type Watch } from './longest-turns.ts';
import type { Workload } from './workload.ts';

const MIB = 1024 * 1024;
const records = batchOf(['x'.repeat(100)]);
const PIPELINED = 100;

/** A topic, the batches of each partition, and the bytes that a fetch reads of each. */
interface Backlog {
  readonly name: string;
  readonly partitions: readonly number[];
  readonly batches: number;
  readonly bytes: number;
}

const WIDE: Backlog = { name: 'wide', partitions: [...Array(40).keys()], batches: 14_000, bytes: MIB };
const LONG: Backlog = { name: 'long', partitions: [0], batches: 250_000, bytes: 40 * MIB };

async function fill(wire: WireClient, { name, partitions, batches }: Backlog): Promise<void> {
  await createTopic(wire, name, partitions.length);
  const topicData = [{ name, partitionData: partitions.map((index) => ({ index, records })) }];
  const request = { transactionalId: null, acks: -1, timeoutMs: 60_000, topicData };
  for (let sent = 0; sent < batches; sent += PIPELINED)
    await Promise.all(Array.from({ length: PIPELINED }, () => wire.request(Produce, 9, request)));
}

async function fetch(wire: WireClient, { name, partitions: all, bytes }: Backlog, fetchOffset = 0): Promise<void> {
  const partitions = all.map((partition) => ({ partition, fetchOffset, partitionMaxBytes: bytes }));
  const request = { maxWaitMs: 500, minBytes: 1, topics: [{ topic: name, partitions }] };
  const [topic] = (await wire.request(Fetch, 12, request)).responses;
  assert(topic?.partitions.every((each) => each.records?.length === bytes) === true, 'all records are returned');
}

async function fetchAll(watch: Watch, broker: Broker): Promise<void> {
  const producer = await WireClient.connect(broker.port);
  for (const backlog of [WIDE, LONG]) await fill(producer, backlog);
  producer.close();
  await watch('from 40 partitions', (wire) => fetch(wire, WIDE));
  assert((await broker.down()) === 0, 'the broker stops cleanly');
  await broker.up();
  await watch('the same after a restart', (wire) => fetch(wire, WIDE));
  await watch('then for two consumers at different offsets', async (wire) => {
    for (const offset of [WIDE.batches / 2, 0]) await fetch(wire, WIDE, offset);
  });
  await watch('from one partition, after a restart', (wire) => fetch(wire, LONG));
}

export const backlog: Workload = {
  title: 'longest turn of a fetch of 40 MiB, with one record in each batch',
  rounds: 3,
  prepare: (checkout) => Promise.resolve({ measure: () => longestTurns(checkout, ONLY_KAFKA, fetchAll) }),
};
