import { expect, test } from '@jest/globals';
import { MemoryFileSystem, nextTurn, SeededRandom, silentLogger, systemClock } from '../base/index.ts';
import { BrokerConfig } from '../config/index.ts';
import { buildBatch } from '../wire/records/index.ts';
import { MetadataStore } from './metadata-store.ts';
import { encodeRecord } from './record.ts';

function open(fs: MemoryFileSystem): MetadataStore {
  const { config } = BrokerConfig.from(new Map([['metadata.log.max.record.bytes.between.snapshots', '1']]));
  return new MetadataStore({
    ...{ fs, config, clock: systemClock, random: new SeededRandom(1), logger: silentLogger },
    ...{ directory: '/log', clusterId: 'cluster', committedBy: 'leader', wasStoppedCleanly: false },
    onFailed: () => {},
  });
}

test("a broker's log before its snapshot survives a power loss, because recovery does not check it", async () => {
  const fs = new MemoryFileSystem({ simulateCrashes: true });
  const store = open(fs);
  const records = [
    { timestampMs: systemClock.now(), key: null, value: encodeRecord({ type: 'NoOpRecord', value: {} }) },
  ];
  const batch = buildBatch({ baseOffset: 0, partitionLeaderEpoch: 1, records });
  await store.appendFetched(batch, 1);
  store.log.commitTo(1);
  while (store.latestSnapshot === undefined) await nextTurn(systemClock);
  const disks = Array.from({ length: 20 }, (_, seed) => fs.afterPowerLoss(new SeededRandom(seed)));
  store.close();
  for (const disk of disks) expect(disk.readFile('/log/00000000000000000000.log')).toEqual(batch);
});
