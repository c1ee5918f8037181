import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Broker } from '../../compat-tests/brokers.ts';
import { assert } from '../../src/base/index.ts';
import { encodeRequestFrame } from '../../src/wire/index.ts';
import { AlterReplicaLogDirs, ListOffsets, OffsetCommit, OffsetFetch, Produce } from '../../src/wire/messages/index.ts';
import { batchOf, createTopic, deleteTopic, findCoordinator, produceTo } from '../../test/kit/requests.ts';
import { WireClient } from '../../test/kit/wire-client.ts';
import { ONLY_KAFKA } from './longest-turns.ts';
import { startWords, type Figures, type Workload } from './workload.ts';

const MIB = 2 ** 20;
const CONNECTIONS = 16;
const LOAD_TOPIC = 'load';
const OLD_TOPIC = 'old';
const PARTITIONS = [...Array(10).keys()];
const SEGMENTS = 30;
const COMMITS = 20_000;
const GROUP = 'group';
/** Work that has not ended by then counts as this time, ms. */
const LIMIT_MS = 60_000;

/** Sends small Produce requests as fast as the broker reads them. Returns a function that stops. */
function saturate(port: number): () => void {
  const topicData = [{ name: LOAD_TOPIC, partitionData: [{ index: 0, records: batchOf(['x'.repeat(200)]) }] }];
  const request = { transactionalId: null, acks: 1, timeoutMs: 30_000, topicData };
  const frame = Buffer.concat(encodeRequestFrame(Produce.request, 9, { correlationId: 0, clientId: 'load' }, request));
  const frames = Buffer.concat(Array<Buffer>(1_000).fill(frame));
  const sockets = Array.from({ length: CONNECTIONS }, () => {
    const socket = connect(port, '127.0.0.1').resume();
    const send = (): void => void socket.write(frames, (error) => error ?? setImmediate(send));
    return socket.on('connect', send).on('error', () => {});
  });
  return () => sockets.forEach((socket) => socket.destroy());
}

async function fill(wire: WireClient): Promise<void> {
  const configs = { 'segment.bytes': String(MIB), 'retention.ms': '-1' };
  await createTopic(wire, LOAD_TOPIC, 1, { 'retention.ms': '-1' });
  await createTopic(wire, OLD_TOPIC, PARTITIONS.length, configs);
  const batch = batchOf(['x'.repeat(0.3 * MIB)]);
  for (let sent = 0; sent < 3 * SEGMENTS; sent++)
    await Promise.all(PARTITIONS.map((partition) => produceTo(wire, OLD_TOPIC, batch, { partition })));
  await findCoordinator(wire, 'group', GROUP);
  const partitions = PARTITIONS.map((partitionIndex) => ({
    partitionIndex,
    committedOffset: 1,
    committedMetadata: '',
  }));
  const commit = { groupId: GROUP, memberId: '', topics: [{ name: OLD_TOPIC, partitions }] };
  for (let sent = 0; sent < COMMITS; sent += 100)
    await Promise.all(Array.from({ length: 100 }, () => wire.request(OffsetCommit, 8, commit)));
}

async function msUntil(isDone: () => boolean | Promise<boolean>): Promise<number> {
  const startMs = performance.now();
  while (!(await isDone()) && performance.now() - startMs < LIMIT_MS) await sleep(20);
  return performance.now() - startMs;
}

async function isGroupLoaded(wire: WireClient): Promise<boolean> {
  const { groups } = await wire.request(OffsetFetch, 9, { groups: [{ groupId: GROUP, topics: null }] });
  return groups[0]?.errorCode === 0;
}

async function searchByTime(wire: WireClient): Promise<boolean> {
  const partitions = PARTITIONS.map((partitionIndex) => ({ partitionIndex, timestamp: Date.now() }));
  const { topics } = await wire.request(ListOffsets, 7, { replicaId: -1, topics: [{ name: OLD_TOPIC, partitions }] });
  return topics[0]?.partitions.every(({ errorCode }) => errorCode === 0) === true;
}

async function move(wire: WireClient, directories: readonly string[]): Promise<number> {
  const has = (directory: string): boolean => readdirSync(directory).includes(`${LOAD_TOPIC}-0`);
  const path = directories.find((directory) => !has(directory)) ?? '';
  await wire.request(AlterReplicaLogDirs, 2, { dirs: [{ path, topics: [{ name: LOAD_TOPIC, partitions: [0] }] }] });
  return msUntil(() => has(path));
}

async function measure(checkout: string): Promise<Figures> {
  const folder = mkdtempSync(join(tmpdir(), 'ottla-waits-'));
  const directories = ['a', 'b'].map((name) => join(folder, name));
  const configs = ['--config', `log.dirs=${directories.join()}`, 'log.segment.delete.delay.ms=0'];
  const words = startWords(checkout).slice(0, -2);
  const broker = await Broker.startOther([process.execPath, ...words, ...ONLY_KAFKA, ...configs]);
  const filling = await WireClient.connect(broker.port);
  await fill(filling);
  filling.close();
  assert((await broker.down()) === 0, 'the broker stops cleanly');
  await broker.up();

  const stop = saturate(broker.port);
  const wire = await WireClient.connect(broker.port);
  const loadMs = await msUntil(() => isGroupLoaded(wire));
  const searchMs = await msUntil(() => searchByTime(wire));
  await deleteTopic(wire, OLD_TOPIC);
  const isRemoved = (directory: string): boolean => !readdirSync(directory).some((name) => name.startsWith(OLD_TOPIC));
  const removalMs = await msUntil(() => directories.every(isRemoved));
  const moveMs = await move(wire, directories);
  stop();
  wire.close();
  await broker.kill();
  await broker.dispose();
  rmSync(folder, { recursive: true });
  return {
    'a coordinator loads 200,000 records, ms': loadMs,
    'the first search by time in 300 segments, ms': searchMs,
    'the removal of their files, ms': removalMs,
    'a move of the written partition to another directory, ms': moveMs,
  };
}

export const saturated: Workload = {
  title: 'other work while producers saturate the event loop',
  rounds: 3,
  prepare: (checkout) => Promise.resolve({ measure: () => measure(checkout) }),
};
