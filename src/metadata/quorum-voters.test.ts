import { dirname } from 'node:path';
import { afterEach, describe, expect, test } from '@jest/globals';
import { MemoryFileSystem, SeededRandom, silentLogger, SimulatedClock, type FileSystem } from '../base/index.ts';
import { LocalCluster } from './local-cluster.ts';
import type { QuorumVoters } from './quorum-voters.ts';
import type { MetadataRecord } from './record.ts';
import { decodeSnapshot, encodeSnapshot, listSnapshots, snapshotFileName } from './snapshot.ts';

const DIRECTORY = '/data/__cluster_metadata-0';
const times = { epoch: 0, lastTimestampMs: 0, now: 0 };

const voter = (voterId: number): QuorumVoters['voters'][number] => ({
  voterId,
  voterDirectoryId: 'tzM7AAGGBF9n1V_pcJNrlA',
  endpoints: [{ name: 'CONTROLLER', host: 'localhost', port: 9093 }],
  kRaftVersionFeature: { minSupportedVersion: 0, maxSupportedVersion: 1 },
});

const feature = (name: string, featureLevel: number): MetadataRecord => ({
  type: 'FeatureLevelRecord',
  value: { name, featureLevel },
});

/** A directory as `kafka-storage.sh format --standalone` creates it. */
function formatted(voters: QuorumVoters, features = [feature('metadata.version', 27)]): MemoryFileSystem {
  const fs = new MemoryFileSystem();
  fs.makeDirectory(DIRECTORY);
  fs.replaceFile(`${dirname(DIRECTORY)}/bootstrap.checkpoint`, encodeSnapshot(features, times));
  const name = snapshotFileName({ endOffset: 0, epoch: 0 });
  fs.replaceFile(`${DIRECTORY}/${name}`, encodeSnapshot([], { ...times, voters }));
  return fs;
}

let running: LocalCluster | undefined;
afterEach(() => running?.close());

async function open(fs: FileSystem, configs: Readonly<Record<string, string>> = {}): Promise<LocalCluster> {
  return (running = await LocalCluster.open({
    fs,
    clock: new SimulatedClock(),
    random: new SeededRandom(7),
    logger: silentLogger,
    directory: DIRECTORY,
    nodeId: 1,
    clusterId: 'EQwzzqGbRfymgv3BSpszpw',
    logDirectoryIds: ['tzM7AAGGBF9n1V_pcJNrlA'],
    endpoints: [{ listener: 'PLAINTEXT', host: 'localhost', port: 9092, securityProtocol: 0 }],
    rack: null,
    config: new Map(
      Object.entries({ 'node.id': '1', 'log.dirs': '/data', 'process.roles': 'broker,controller', ...configs }),
    ),
  }));
}

describe('a directory whose metadata log contains the voters (kraft.version 1)', () => {
  const voters = { kraftVersion: 1, voters: [voter(1)] };

  test('opens, and keeps the voters in snapshots and the version of quorum-state', async () => {
    const fs = formatted(voters);
    const first = await open(fs, { 'metadata.log.max.record.bytes.between.snapshots': '1' });
    expect(first.quorum()).toMatchObject(voters);
    await new Promise((resolve) => setImmediate(resolve));
    await first.close();
    const snapshot = listSnapshots(fs, DIRECTORY).at(-1) ?? { endOffset: 0, epoch: 0 };
    expect(snapshot.endOffset).toBeGreaterThan(0);
    const path = `${DIRECTORY}/${snapshotFileName(snapshot)}`;
    expect(decodeSnapshot(path, fs.readFile(path)).voters).toEqual(voters);
    expect(JSON.parse(fs.readFile(`${DIRECTORY}/quorum-state`).toString())).toMatchObject({
      leaderId: 1,
      leaderEpoch: 1,
      data_version: 1,
    });
    expect((await open(fs)).quorum()).toMatchObject({ ...voters, leaderEpoch: 2 });
  });

  test('starts with the features it was formatted with', async () => {
    const cluster = await open(formatted(voters, [feature('metadata.version', 25), feature('group.version', 1)]));
    expect([...cluster.image().features]).toEqual([
      ['metadata.version', 25],
      ['group.version', 1],
    ]);
  });

  test.each([
    [
      'other voters',
      { kraftVersion: 1, voters: [voter(1), voter(2)] },
      /the nodes 1, 2, and this node 1 must be the only/,
    ],
    ['another voter', { kraftVersion: 1, voters: [voter(3)] }, /the nodes 3, /],
    ['no voters', { kraftVersion: 1, voters: [] }, /formatted with --no-initial-controllers/],
    ['a later kraft.version', { kraftVersion: 2, voters: [voter(1)] }, /kraft.version is 2; the latest supported is 1/],
  ])('is refused with %s', async (_what, others, message) => {
    await expect(open(formatted(others))).rejects.toThrow(message);
  });
});
