import assert from 'node:assert/strict';
import { ErrorCode, errorName } from '../../src/wire/index.ts';
import { ListOffsets } from '../../src/wire/messages/index.ts';
import { batchesOf, buildBatch, recordsOf } from '../../src/wire/records/index.ts';
import { createTopic, fetchFrom, produceTo } from './requests.ts';
import { MIB, noise } from './store-checks.ts';
import { WireClient } from './wire-client.ts';
import { until } from '../../compat-tests/support/topics.ts';

export const TOPIC = 'events';
export const WAIT_MS = 150_000;
/** Ten records fill a segment of 1 MiB. */
const VALUE_BYTES = 100_000;
export const FIRST_TIMESTAMP = 1_700_000_000_000;

/** Makes a broker of either kind copy and delete segments soon. */
export const QUICK = {
  'remote.log.manager.task.interval.ms': '200',
  'log.retention.check.interval.ms': '200',
  'log.initial.task.delay.ms': '200',
  'rlmm.config.remote.log.metadata.topic.num.partitions': '1',
  'rlmm.config.remote.log.metadata.topic.replication.factor': '1',
  'rlmm.config.remote.log.metadata.topic.min.isr': '1',
};

/** The value and the timestamp of each record follow from its offset. */
export const valueAt = (offset: number): Buffer => noise(VALUE_BYTES - offset, offset % 256);

/** A tiered topic with one partition. By default, its copied segments leave the local disk at once. */
export class TieredTopic {
  /** The number of records. */
  end = 0;
  readonly #port: number;

  constructor(port: number) {
    this.#port = port;
  }

  async create(segmentBytes = MIB, localBytes = 1): Promise<this> {
    const configs = {
      'remote.storage.enable': 'true',
      'retention.ms': '-1',
      'local.retention.bytes': String(localBytes),
    };
    await this.withWire((wire) => createTopic(wire, TOPIC, 1, { ...configs, 'segment.bytes': String(segmentBytes) }));
    await this.untilReady();
    return this;
  }

  untilReady(): Promise<void> {
    return until(async () => (await this.offset(-1)) >= 0, WAIT_MS);
  }

  produce(count: number): Promise<void> {
    return this.withWire(async (wire) => {
      for (const end = this.end + count; this.end < end; this.end++) {
        const record = {
          offset: 0,
          timestampMs: FIRST_TIMESTAMP + this.end,
          key: null,
          value: valueAt(this.end),
          headers: [],
        };
        const answer = await produceTo(
          wire,
          TOPIC,
          buildBatch({ baseOffset: 0, records: [record], compressionType: 'none' }),
        );
        assert.deepEqual([answer.errorCode, answer.baseOffset], [ErrorCode.NONE, this.end]);
      }
    });
  }

  /** The answer of ListOffsets; -1 after an error. */
  offset(timestamp: number): Promise<number> {
    return this.withWire(async (wire) => {
      const topics = [{ name: TOPIC, partitions: [{ partitionIndex: 0, timestamp }] }];
      const answer = await wire.request(ListOffsets, 9, { replicaId: -1, isolationLevel: 0, topics });
      return answer.topics[0]?.partitions[0]?.offset ?? -1;
    });
  }

  localStart(): Promise<number> {
    return this.offset(-4);
  }

  /** Waits until the records before `offset` are in remote storage only. */
  untilRemote(offset: number): Promise<void> {
    return until(async () => (await this.localStart()) >= offset, WAIT_MS);
  }

  /** Checks each record from `from` on. Returns the offset at which the topic ends, or at which a fetch fails. */
  read(from = 0): Promise<{ readonly offset: number; readonly error: string }> {
    return this.withWire(async (wire) => {
      let offset = from;
      const deadline = Date.now() + WAIT_MS;
      while (offset < this.end && Date.now() < deadline) {
        const { errorCode, records } = await fetchFrom(wire, TOPIC, offset, { maxWaitMs: 100 });
        // The broker is still loading the metadata of remote segments.
        if (errorCode === ErrorCode.REPLICA_NOT_AVAILABLE) continue;
        if (errorCode !== ErrorCode.NONE) return { offset, error: errorName(errorCode) };
        for (const batch of batchesOf(records ?? Buffer.alloc(0)))
          for (const record of recordsOf(batch, { maxBytes: MIB })) {
            assert.equal(record.offset, offset);
            assert.ok(record.value?.equals(valueAt(offset++)), `the record ${record.offset} has another value`);
          }
      }
      return { offset, error: 'NONE' };
    });
  }

  async assertReadable(from = 0): Promise<void> {
    assert.deepEqual(await this.read(from), { offset: this.end, error: 'NONE' });
  }

  async withWire<T>(use: (wire: WireClient) => Promise<T>): Promise<T> {
    const wire = await WireClient.connect(this.#port);
    return use(wire).finally(() => wire.close());
  }
}
