import { afterEach, describe, expect, test } from '@jest/globals';
import { MemoryFileSystem, SeededRandom, silentLogger, SimulatedClock } from '../base/index.ts';
import { decodeMessage, encodeMessage, ErrorCode } from '../wire/index.ts';
import { FetchRequest, FetchSnapshotRequest } from '../wire/messages/index.ts';
import { batchesOf, controlRecordTypeOf, recordsOf } from '../wire/records/index.ts';
import { LocalController } from './local-controller.ts';
import { encodeSnapshot } from './snapshot.ts';
import { METADATA_TOPIC, METADATA_TOPIC_ID } from './topic-name.ts';

const CLUSTER = 'EQwzzqGbRfymgv3BSpszpw';
const DIRECTORY = '/d/__cluster_metadata-0';
const VOTER = {
  voterId: 1,
  voterDirectoryId: 'aaaaaaaaaaaaaaaaaaaaaA',
  endpoints: [{ name: 'CONTROLLER', host: 'c', port: 9093 }],
  kRaftVersionFeature: { minSupportedVersion: 0, maxSupportedVersion: 1 },
};

const open: LocalController[] = [];
afterEach(() => open.splice(0).forEach((each) => each.close()));

/** Opens a controller on a folder with these files, and serves its log to other nodes. */
async function controller(files: Readonly<Record<string, Buffer>> = {}) {
  const fs = new MemoryFileSystem();
  const clock = new SimulatedClock();
  fs.makeDirectory(DIRECTORY);
  for (const [name, content] of Object.entries(files)) fs.replaceFile(`${DIRECTORY}/${name}`, content);
  const config = new Map([
    ['node.id', '1'],
    ['log.dirs', '/d'],
  ]);
  const opening = LocalController.open({
    fs,
    clock,
    random: new SeededRandom(1),
    logger: silentLogger,
    directory: DIRECTORY,
    clusterId: CLUSTER,
    config,
    nodeId: 1,
    ownBrokerId: undefined,
    wasStoppedCleanly: false,
    onFailed: () => undefined,
  });
  const turns = async (): Promise<void> => {
    for (let turn = 0; turn < 100; turn++) {
      await new Promise((resolve) => setImmediate(resolve));
      clock.advance(0);
    }
  };
  await turns();
  const opened = await opening;
  open.push(opened);
  const log = opened.serveLog();
  const { leaderEpoch } = opened.quorum();
  const fetch = async (fetchOffset: number, lastFetchedEpoch: number, maxWaitMs = 0) => {
    const partition = { partition: 0, fetchOffset, lastFetchedEpoch, currentLeaderEpoch: leaderEpoch };
    const request = {
      clusterId: CLUSTER,
      replicaState: { replicaId: 2, replicaEpoch: -1 },
      maxWaitMs,
      minBytes: 0,
      maxBytes: 1_000_000,
      topics: [{ topicId: METADATA_TOPIC_ID, partitions: [{ ...partition, partitionMaxBytes: 0 }] }],
      forgottenTopicsData: [],
    };
    const answer = await log.fetch(decoded(FetchRequest, 17, request), 17, undefined);
    return answer.responses?.[0]?.partitions?.[0];
  };
  return { opened, log, fetch, leaderEpoch, clock, turns };
}

const decoded = <M extends typeof FetchRequest | typeof FetchSnapshotRequest>(
  message: M,
  version: number,
  body: Parameters<typeof encodeMessage<M>>[2],
) => decodeMessage(message, version, encodeMessage(message, version, body));

describe('a broker that reads the log of this controller', () => {
  test('gets the voters with the log, not with the snapshot at offset 0 that formatting has written', async () => {
    const formatted = { kraftVersion: 1, voters: [VOTER] };
    const snapshot = encodeSnapshot([], { epoch: 0, lastTimestampMs: 0, now: 1, voters: formatted });
    const { opened, log, fetch, leaderEpoch } = await controller({
      '00000000000000000000-0000000000.checkpoint': snapshot,
    });
    const answer = await fetch(0, 0);
    expect(answer).toMatchObject({ errorCode: 0, logStartOffset: 0 });
    expect(answer?.snapshotId).toBeUndefined();
    const [first] = batchesOf(answer?.records as Buffer);
    expect([...recordsOf(first!, { maxBytes: 10_000 })].map(({ key }) => controlRecordTypeOf(key))).toEqual([
      'LEADER_CHANGE',
      'KRAFT_VERSION',
      'KRAFT_VOTERS',
    ]);
    expect(opened.quorum()).toMatchObject(formatted);
    const partition = { partition: 0, currentLeaderEpoch: leaderEpoch, snapshotId: { endOffset: 0, epoch: 0 } };
    const topics = [{ name: METADATA_TOPIC, partitions: [{ ...partition, position: 0 }] }];
    const request = decoded(FetchSnapshotRequest, 1, { clusterId: CLUSTER, maxBytes: 1000, topics });
    expect((await log.fetchSnapshot(request, 1, undefined)).topics?.[0]?.partitions?.[0]?.errorCode).toBe(
      ErrorCode.SNAPSHOT_NOT_FOUND,
    );
  });

  test('counts as caught up from the arrival of a fetch at the log end, not from its response', async () => {
    const { opened, fetch, leaderEpoch, clock, turns } = await controller();
    const { logEndOffset } = opened.quorum();
    const waiting = fetch(logEndOffset, leaderEpoch, 500);
    await turns();
    const arrivedMs = clock.now();
    expect(opened.quorum().observers).toMatchObject([{ id: 2, logEndOffset, lastCaughtUpMs: arrivedMs }]);
    clock.advance(500);
    expect(await waiting).toMatchObject({ errorCode: 0 });
  });
});
