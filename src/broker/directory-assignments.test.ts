import { describe, expect, test } from '@jest/globals';
import { silentLogger, SimulatedClock } from '../base/index.ts';
import { ErrorCode } from '../wire/index.ts';
import type { AssignReplicasToDirsRequest } from '../wire/messages/index.ts';
import { DirectoryAssignments } from './directory-assignments.ts';

/** A controller that answers with scripted errors, then accepts everything. */
class Stage {
  readonly clock = new SimulatedClock();
  readonly requests: AssignReplicasToDirsRequest['directories'][] = [];
  /** The responses to the next requests: an error code for the whole request or for each partition, or no answer. */
  readonly script: ({ request: number } | { partitions: number } | 'no answer')[] = [];
  readonly assignments = new DirectoryAssignments({
    nodeId: 1,
    cluster: {
      brokerEpoch: 101,
      request: (_api: unknown, { directories }: AssignReplicasToDirsRequest) => {
        this.requests.push(directories);
        const next = this.script.shift() ?? { partitions: ErrorCode.NONE };
        if (next === 'no answer') return Promise.reject(new Error('there is no active controller'));
        if ('request' in next) return Promise.resolve({ errorCode: next.request, directories: [] });
        return Promise.resolve({
          errorCode: ErrorCode.NONE,
          directories: directories.map(({ id, topics }) => ({
            id,
            topics: topics.map(({ topicId, partitions }) => ({
              topicId,
              partitions: partitions.map((each) => ({ ...each, errorCode: next.partitions })),
            })),
          })),
        });
      },
    },
    clock: this.clock,
    logger: silentLogger,
  });

  /** Reports a directory. Returns a function that tells whether the controller has accepted the report. */
  report(directoryId: string, partition = 0): () => boolean {
    let isAccepted = false;
    void this.assignments.report([{ topicId: 'orders', partition, directoryId }]).then(() => (isAccepted = true));
    return () => isAccepted;
  }

  async pass(ms = 0): Promise<void> {
    for (let passed = 0; passed <= ms; passed += 100) {
      await new Promise((resolve) => setImmediate(resolve));
      if (passed < ms) this.clock.advance(100);
    }
  }
}

const partition = (id: string, ...indexes: readonly number[]) => ({
  id,
  topics: [{ topicId: 'orders', partitions: indexes.map((partitionIndex) => ({ partitionIndex })) }],
});

describe('the log directory of a replica', () => {
  test.each([
    ['does not answer', 'no answer'],
    ['does not have the current epoch of this broker yet', { request: ErrorCode.STALE_BROKER_EPOCH }],
    ['refuses the partition', { partitions: ErrorCode.UNKNOWN_SERVER_ERROR }],
  ] as const)('is reported again if the controller %s', async (_, answer) => {
    const stage = new Stage();
    stage.script.push(answer, answer);
    const isAccepted = stage.report('b');
    await stage.pass(200);
    expect(isAccepted()).toBe(false);
    await stage.pass(200);
    expect(isAccepted()).toBe(true);
    expect(stage.requests).toEqual(Array.from({ length: 3 }, () => [partition('b', 0)]));
  });

  test('is not reported again after the replica has moved to another one', async () => {
    const stage = new Stage();
    stage.script.push('no answer');
    const isReplaced = stage.report('b');
    await stage.pass();
    const isAccepted = stage.report('a');
    await stage.pass(100);
    expect([isReplaced(), isAccepted()]).toEqual([true, true]);
    expect(stage.requests).toEqual([[partition('b', 0)], [partition('a', 0)]]);
  });

  test('is not reported again after the partition was deleted', async () => {
    const stage = new Stage();
    stage.script.push({ partitions: ErrorCode.UNKNOWN_TOPIC_ID });
    const isDone = stage.report('b');
    await stage.pass(1_000);
    expect(isDone()).toBe(true);
    expect(stage.requests).toHaveLength(1);
  });

  test('is reported together with those of other replicas, at most 2,250 in a request', async () => {
    const stage = new Stage();
    const many = Array.from({ length: 3_000 }, (_, index) => index);
    await stage.assignments.report(many.map((index) => ({ topicId: 'orders', partition: index, directoryId: 'b' })));
    expect(stage.requests).toEqual([[partition('b', ...many.slice(0, 2_250))], [partition('b', ...many.slice(2_250))]]);
  });
});
