import assert from 'node:assert/strict';
import { SimulatedClient, type ReadRecord } from './client.ts';
import type { SimulatedCluster } from './cluster.ts';
import { OvertakingProducer } from './overtaking-producer.ts';
import { PARTITIONS, SimulatedProducer } from './producers.ts';
import { logOf } from './remote-store.ts';

/** Time in which the last markers and high watermarks reach all replicas of a healthy cluster, ms. */
const SETTLE_MS = 2_000;

/** An idempotent producer, a transactional one of each protocol version, and a consumer of each partition. */
export class Workload {
  readonly #cluster: SimulatedCluster;
  readonly #client: SimulatedClient;
  readonly #producers: readonly (SimulatedProducer | OvertakingProducer)[];
  readonly #overtaking: readonly OvertakingProducer[];
  readonly #consumed: readonly [ReadRecord[], ReadRecord[]] = [[], []];
  #loops: Promise<unknown> | undefined;
  #isRunning = false;

  /** @param overtakes adds a producer like Java's for each partition. It needs offsets for old retries, which a tiered log may lack. */
  constructor(cluster: SimulatedCluster, { overtakes = false } = {}) {
    this.#cluster = cluster;
    this.#client = new SimulatedClient(cluster);
    this.#overtaking = overtakes ? PARTITIONS.map((partition) => new OvertakingProducer(cluster, partition)) : [];
    this.#producers = [
      ...(['idempotent', 'v1', 'v2'] as const).map((kind) => new SimulatedProducer(cluster, kind)),
      ...this.#overtaking,
    ];
  }

  async start(configs: Readonly<Record<string, string>> = {}): Promise<void> {
    await this.#client.createTopic(
      [
        [1, 2, 3],
        [2, 3, 1],
      ],
      { 'segment.ms': '3000', ...configs },
    );
    this.resume();
    await this.untilProgress();
  }

  /** Waits until each producer has had more records acknowledged. */
  async untilProgress(): Promise<void> {
    const before = this.#producers.map(({ acknowledged }) => acknowledged.length);
    const haveAdvanced = (): boolean =>
      this.#producers.every(({ acknowledged }, i) => acknowledged.length !== before[i]);
    await Promise.race([this.#cluster.time.until('all producers advance', haveAdvanced), this.#loops]);
  }

  resume(): void {
    if (this.#isRunning) return;
    this.#isRunning = true;
    this.#loops = Promise.all([
      ...this.#producers.map((producer) => this.#repeat(600, () => producer.step())),
      ...PARTITIONS.map((partition) => this.#repeat(2_000, () => this.#consume(partition))),
    ]);
    // `pause` throws the failure.
    this.#loops.catch((error: unknown) => this.#cluster.note(`a client failed: ${String(error)}`));
  }

  async pause(): Promise<void> {
    this.#isRunning = false;
    await this.#loops;
    await Promise.all(this.#overtaking.map((producer) => producer.flush()));
    await this.#cluster.time.sleep(SETTLE_MS);
  }

  async #repeat(maxPauseMs: number, step: () => Promise<void>): Promise<void> {
    const { time, random } = this.#cluster;
    for (; this.#isRunning; await time.sleep(random.below(maxPauseMs))) await step();
  }

  async #consume(partition: 0 | 1): Promise<void> {
    const consumed = this.#consumed[partition];
    consumed.push(
      ...(await this.#client.read(this.#client.anyBroker(), partition, (consumed.at(-1)?.offset ?? -1) + 1)),
    );
  }

  /** Stops the clients. Each replica and the consumers must have exactly the acknowledged records, at their offsets. */
  async verify(): Promise<void> {
    await this.untilProgress();
    await this.pause();
    for (const partition of PARTITIONS) {
      // Several slow syncs in a row can delay the last marker for longer than the pause.
      await this.#cluster.time.until('all replicas know that their logs are committed', () =>
        this.#cluster.brokers
          .map((broker) => logOf(broker, partition))
          .every((log) => log?.highWatermark === log?.logEndOffset),
      );
      const byProducer = this.#producers.map(({ acknowledged }) =>
        acknowledged.filter((record) => record.partition === partition),
      );
      for (const records of byProducer)
        assert.deepEqual(records, byOffset(records), 'the records of a producer keep their order');
      const expected = byOffset(byProducer.flat());
      for (const { nodeId } of this.#cluster.brokers)
        assertSame(await this.#client.read(nodeId, partition), expected, `partition ${partition} on broker ${nodeId}`);
      await this.#consume(partition);
      assertSame(this.#consumed[partition], expected, `the consumer of partition ${partition}`);
    }
  }
}

const byOffset = (records: readonly ReadRecord[]): ReadRecord[] => [...records].sort((a, b) => a.offset - b.offset);

function assertSame(actual: readonly ReadRecord[], expected: readonly ReadRecord[], where: string): void {
  const texts = (records: readonly ReadRecord[]): string[] =>
    records.map(({ offset, value }) => `${value} at ${offset}`);
  const [found, wanted] = [texts(actual), texts(expected)];
  if (found.join() === wanted.join()) return;
  const lost = wanted.filter((text) => !found.includes(text));
  const extra = found.filter((text) => !wanted.includes(text));
  assert.fail(
    `${where}: ${lost.length} of ${wanted.length} records lost (${lost.slice(0, 3).join()}), ${extra.length} unexpected (${extra.slice(0, 3).join()})`,
  );
}
