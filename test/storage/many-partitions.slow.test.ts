/**
 * Topics with many partitions: other clients are served during their creation, and the number of file operations grows linearly.
 */
import { expect, jest, test } from '@jest/globals';
import { MemoryFileSystem, SimulatedClock } from '../../src/base/index.ts';
import { startBrokerIn } from '../support/broker-in.ts';
import { batchOf, broker, client, createTopic, deleteTopic, produceTo } from '../support/broker.ts';
import { WireClient } from '../support/wire-client.ts';
import { Metadata } from '../../src/wire/messages/index.ts';

jest.setTimeout(30_000);

const PARTITIONS = 5_000;
const NONE = 0;
const UNKNOWN_TOPIC_OR_PARTITION = 3;

test('other requests are answered while the topic is created, and all its partitions are usable once it is visible', async () => {
  const running = await broker();
  const [maker, other] = [await client(running), await client(running)];
  const codeOfMany = async (): Promise<number | undefined> => {
    const request = { topics: [{ name: 'many' }], allowAutoTopicCreation: false };
    return (await other.request(Metadata, 12, request)).topics[0]?.errorCode;
  };

  const made = createTopic(maker, 'many', PARTITIONS);
  let whileMade = 0;
  for (; (await codeOfMany()) === UNKNOWN_TOPIC_OR_PARTITION; whileMade++);
  expect(whileMade).toBeGreaterThan(3);
  const produced = await produceTo(other, 'many', batchOf(['a']), { partition: PARTITIONS - 1 });
  expect(produced.errorCode).toBe(NONE);
  await made;

  let isDeleted = false;
  const deleted = deleteTopic(maker, 'many').finally(() => (isDeleted = true));
  let whileDeleted = 0;
  for (; !isDeleted; whileDeleted++) await codeOfMany();
  await deleted;
  expect(whileDeleted).toBeGreaterThan(3);
  expect(await codeOfMany()).toBe(UNKNOWN_TOPIC_OR_PARTITION);
});

interface Cost {
  readonly operations: number;
  readonly syncs: number;
}

/** File operations in each phase of a topic. */
type FileWork = Readonly<Record<string, Cost>>;

/** Counts the file operations of a broker while a topic with this many partitions is written, stopped, started and deleted. */
async function fileWork(partitions: number): Promise<FileWork> {
  const clock = new SimulatedClock(undefined, setImmediate);
  const fs = new MemoryFileSystem({ clock });
  const start = async () => {
    const { broker: running, port } = await startBrokerIn({ fs, clock }, { 'offsets.topic.num.partitions': '1' });
    return { running, wire: await WireClient.connect(port) };
  };
  const work: Record<string, Cost> = {};
  const during = async <T>(phase: string, action: () => Promise<T>): Promise<T> => {
    let [operations, syncs] = [0, 0];
    fs.fault = (operation) => {
      operations++;
      if (operation === 'sync' || operation === 'sync directory') syncs++;
    };
    const result = await action();
    fs.fault = undefined;
    work[phase] = { operations, syncs };
    return result;
  };
  const produceToAll = async (wire: WireClient): Promise<void> => {
    for (let partition = 0; partition < partitions; partition++)
      expect(await produceTo(wire, 'many', batchOf(['a']), { partition })).toMatchObject({ errorCode: NONE });
  };

  const first = await start();
  await createTopic(first.wire, 'many', partitions);
  await during('first records', () => produceToAll(first.wire));
  first.wire.close();
  await during('clean stop', () => first.running.close());
  const second = await during('start', start);
  await during('second records', () => produceToAll(second.wire));
  second.wire.close();
  await during('second stop', () => second.running.close());
  const third = await start();
  await during('deletion', () => deleteTopic(third.wire, 'many'));
  third.wire.close();
  await third.running.close();
  return work;
}

test('each further partition costs the same small number of file operations', async () => {
  const [few, some, many] = [await fileWork(10), await fileWork(40), await fileWork(160)];
  const costs = (smaller: FileWork, larger: FileWork, partitions: number): Record<string, Cost> => {
    // Rounded, because the number of syncs of the metadata log varies slightly.
    const perPartition = (count: number): number => Math.round(count / partitions);
    return Object.fromEntries(
      Object.entries(larger).map(([phase, { operations, syncs }]) => {
        const before = smaller[phase] as Cost;
        return [
          phase,
          { operations: perPartition(operations - before.operations), syncs: perPartition(syncs - before.syncs) },
        ];
      }),
    );
  };
  const costPerPartition = costs(some, many, 120);
  expect(costPerPartition).toEqual(costs(few, some, 30));
  // A shutdown syncs the batches and the folder. The first one also syncs the topic id, and a later one the new leader epoch.
  expect(costPerPartition).toMatchObject({
    'clean stop': { syncs: 3 },
    'second stop': { syncs: 3 },
    deletion: { syncs: 0 },
  });
});
