/** Restarts a broker on its data directory after the process was killed, or files were lost. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import {
  AdvancingClock,
  MemoryFileSystem,
  RecordingLogger,
  systemClock,
  type FileSystem,
  type Logger,
} from '../../src/base/index.ts';
import type { Broker } from '../../src/broker/index.ts';
import { startBrokerIn } from '../support/broker-in.ts';
import { batchOf, client, createTopic, fetchFrom, produceTo } from '../support/broker.ts';
import { WireClient } from '../support/wire-client.ts';

async function start(fs: FileSystem, logger: Logger): Promise<{ broker: Broker; wire: WireClient }> {
  const { broker, port } = await startBrokerIn({ fs, clock: systemClock, logger });
  return { broker, wire: await WireClient.connect(port) };
}

/** The files after a kill: all written data exists, no file was closed, and the lock is released. */
function afterKill(fs: MemoryFileSystem): MemoryFileSystem {
  const left = new MemoryFileSystem();
  const copy = (folder: string): void => {
    left.makeDirectory(folder);
    for (const name of fs.list(folder)) {
      const path = join(folder, name);
      if (fs.info(path)?.isDirectory === true) copy(path);
      else left.replaceFile(path, fs.readFile(path));
    }
  };
  copy('/data');
  return left;
}

test('records, topics and leadership are restored, and the partitions are reported as recovered', async () => {
  const fs = new MemoryFileSystem();
  const first = await start(fs, new RecordingLogger());
  const topicId = await createTopic(first.wire, 'orders');
  for (const value of ['a', 'b', 'c']) await produceTo(first.wire, 'orders', batchOf([value]));
  const killed = afterKill(fs);
  first.wire.close();
  await first.broker.close();

  const logger = new RecordingLogger();
  const second = await start(killed, logger);
  expect((await fetchFrom(second.wire, 'orders', 0)).highWatermark).toBe(3);
  expect(await produceTo(second.wire, 'orders', batchOf(['d']))).toMatchObject({ errorCode: 0, baseOffset: 3 });
  await expect(createTopic(second.wire, 'orders')).rejects.toThrow('error 36');
  expect(second.broker.image().topics.byId(topicId)?.partitions).toMatchObject([
    { leader: 1, isr: [1], leaderRecoveryState: 0 },
  ]);
  expect(logger.lines.filter(({ level }) => level === 'error')).toEqual([]);
  second.wire.close();
  await second.broker.close();
});

test('a stopped broker releases its data directory for immediate reuse', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'ottla-restart-'));
  const { startBroker: startTestBroker } = await import('../../src/test-kit/index.ts');
  for (let round = 0; round < 3; round++) {
    const broker = await startTestBroker({ dataDir: folder });
    const wire = await WireClient.connect(broker.port);
    if (round === 0) await createTopic(wire, 'orders');
    expect(await produceTo(wire, 'orders', batchOf(['x']))).toMatchObject({ errorCode: 0, baseOffset: round });
    wire.close();
    await broker.stop();
  }
  rmSync(folder, { recursive: true, force: true });
});

test('a broker with an older metadata log keeps the records of topics that have become unknown', async () => {
  const fs = new MemoryFileSystem();
  const clock = new AdvancingClock();
  const first = await startBrokerIn({ clock, fs });
  const segment = '/data/__cluster_metadata-0/00000000000000000000.log';
  const older = Buffer.from(fs.readFile(segment));
  const wire = await client(first);
  await createTopic(wire, 'orders');
  await produceTo(wire, 'orders', batchOf(['a']));
  await first.broker.close();
  fs.replaceFile(segment, older);
  for (let start = 0; start < 2; start++) {
    const again = await startBrokerIn({ clock, fs });
    clock.advance(3_600_000);
    await again.broker.close();
  }
  const kept = fs.list('/data').filter((name) => name.startsWith('orders-0.') && name.endsWith('-stray'));
  expect(kept).toHaveLength(1);
  expect(fs.info(`/data/${kept[0]}/00000000000000000000.log`)?.size).toBeGreaterThan(0);
});
