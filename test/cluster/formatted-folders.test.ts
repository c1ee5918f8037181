/** Folders that `kafka-storage.sh format` has made. Apache Kafka 4.4 stores features and users elsewhere than 4.3. */
import { describe, expect, jest, test } from '@jest/globals';
import { MemoryFileSystem } from '../../src/base/index.ts';
import { ConfigResourceType, type MetadataImage, type MetadataRecord } from '../../src/metadata/index.ts';
import { encodeSnapshot, snapshotFileName } from '../../src/metadata/snapshot.ts';
import { controller, member } from '../support/quorum.ts';
import { until } from '../support/until.ts';

jest.setTimeout(60_000);

const LOG = '/data/__cluster_metadata-0';
const FIRST_SNAPSHOT = `${LOG}/${snapshotFileName({ endOffset: 0, epoch: 0 })}`;
const BOOTSTRAP = '/data/bootstrap.checkpoint';
const LEVELS = { 'metadata.version': 30, 'eligible.leader.replicas.version': 1, 'group.version': 1 };
const TIMES = { epoch: 0, lastTimestampMs: 0, now: 0 };

function recordsOf(levels: Readonly<Record<string, number>>, users: readonly string[]): MetadataRecord[] {
  const key = Buffer.alloc(32);
  return [
    ...Object.entries(levels).map(([name, featureLevel]): MetadataRecord => ({
      type: 'FeatureLevelRecord',
      value: { name, featureLevel },
    })),
    ...users.map((name): MetadataRecord => ({
      type: 'UserScramCredentialRecord',
      value: { name, mechanism: 1, salt: key, storedKey: key, serverKey: key, iterations: 4096 },
    })),
  ];
}

function formatted(path: string, records = recordsOf(LEVELS, ['alice'])): MemoryFileSystem {
  const fs = new MemoryFileSystem();
  fs.makeDirectory(LOG);
  fs.replaceFile(path, encodeSnapshot(records, TIMES));
  return fs;
}

const factsOf = ({ features, scramCredentials, configs }: MetadataImage) => ({
  levels: Object.fromEntries(features),
  users: [...scramCredentials.users()],
  minIsr: configs.of(ConfigResourceType.broker, '').get('min.insync.replicas'),
});

describe.each([
  ['4.3', BOOTSTRAP],
  ['4.4', FIRST_SNAPSHOT],
])('a controller that Apache Kafka %s has formatted', (_, path) => {
  test('gives its brokers the features and users, and a cluster-wide min.insync.replicas', async () => {
    const { broker } = await member(1, await controller({}, { fs: formatted(path) }));
    expect(factsOf(broker.image())).toEqual({ levels: LEVELS, users: ['alice'], minIsr: '1' });
  });

  test('overrides what the folder of a broker was formatted with', async () => {
    const fs = formatted(path, recordsOf({ ...LEVELS, 'share.version': 1 }, ['bob']));
    const { broker } = await member(1, await controller({}, { fs: formatted(path) }), { fs });
    expect(factsOf(broker.image())).toEqual({ levels: LEVELS, users: ['alice'], minIsr: '1' });
  });

  test('keeps the deletion of a formatted user, and writes the bootstrap records once', async () => {
    const fs = formatted(path);
    const first = await controller({}, { fs });
    await first.request('alterUserScramCredentials', { deletions: [{ name: 'alice', mechanism: 1 }], upsertions: [] });
    await first.close();
    const second = await controller({}, { fs });
    expect(factsOf(second.image()).users).toEqual([]);
    // The only new record begins the epoch.
    expect(second.image().position.offset).toBe(first.image().position.offset + 1);
  });
});

describe('a cluster whose log lacks the records of the format command', () => {
  const SHORT_SESSIONS = { 'broker.session.timeout.ms': '1000' };

  /** The folder of a controller that has features and users only in its first snapshot. */
  async function damaged(): Promise<MemoryFileSystem> {
    const fs = formatted(BOOTSTRAP, [{ type: 'NoOpRecord', value: {} }]);
    await (await controller({}, { fs })).close();
    fs.replaceFile(FIRST_SNAPSHOT, encodeSnapshot(recordsOf(LEVELS, ['alice']), TIMES));
    return fs;
  }

  test.each(['the first', 'a later'])(
    'has no serving broker, and is mended from %s snapshot at the next start',
    async (which) => {
      const [fs, ofBroker] = [await damaged(), new MemoryFileSystem()];
      // While bootstrap.checkpoint exists, the controller does not mend its log.
      const running = await controller(SHORT_SESSIONS, { fs });
      await expect(member(1, running, { fs: ofBroker })).rejects.toThrow('has no metadata.version');
      await running.close();
      if (which === 'a later') {
        const later = await controller({ 'metadata.log.max.record.bytes.between.snapshots': '1' }, { fs });
        await until(() => fs.info(FIRST_SNAPSHOT) === undefined, 'a later snapshot');
        await later.close();
      }
      fs.remove(BOOTSTRAP);

      const { broker } = await member(1, await controller(SHORT_SESSIONS, { fs }), { fs: ofBroker });
      // The static min.insync.replicas of the brokers stays in effect.
      expect(factsOf(broker.image())).toEqual({ levels: LEVELS, users: ['alice'], minIsr: undefined });
    },
  );
});
