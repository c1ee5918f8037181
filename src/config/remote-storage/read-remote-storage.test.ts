import { resolve } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { fc } from '../../../test/support/fast-check.ts';
import { readEnvironment, readRemoteStorage, REMOTE_STORAGE } from '../index.ts';

type Configs = Readonly<Record<string, string>>;

const read = (configs: Configs): ReturnType<typeof readRemoteStorage> =>
  readRemoteStorage(new Map(Object.entries(configs)));
const problemsOf = (configs: Configs): string[] => read(configs).problems.map(({ message }) => message);

const enabled = { 'remote.log.storage.system.enable': 'true' };
const MANAGER = 'remote.log.storage.manager.class.name';
const aiven = {
  ...enabled,
  [MANAGER]: 'io.aiven.kafka.tieredstorage.RemoteStorageManager',
  'rsm.config.storage.backend.class': 'io.aiven.kafka.tieredstorage.storage.s3.S3Storage',
  'rsm.config.storage.s3.bucket.name': 'events',
};

describe('--remote-storage', () => {
  test.each([
    ['s3://events', { kind: 's3', bucket: 'events', prefix: '' }],
    [' S3://events//a/b/ ', { kind: 's3', bucket: 'events', prefix: 'a/b/' }],
    ['old/records', { kind: 'folder', path: resolve('old/records') }],
    ['file:///mnt/a%20b/', { kind: 'folder', path: '/mnt/a b' }],
    ['memory', { kind: 'memory' }],
  ])('%s is a location', (address, location) => {
    expect(read({ [REMOTE_STORAGE]: address }).settings).toMatchObject({ location });
  });

  test.each([
    ['s3://', 'needs the name of a bucket'],
    ['s3:/events', 'must be s3://bucket/prefix or a folder'],
    ['gs://events', 'must be s3://bucket/prefix or a folder'],
    ['s3://id:hunter2@events', 'AWS_SECRET_ACCESS_KEY'],
    ['s3://events/a/../b', 'has a prefix with'],
    ['file://host/a', 'is not a valid file address'],
  ])('%s is refused', (address, message) => {
    const problems = problemsOf({ [REMOTE_STORAGE]: address });
    expect(problems).toEqual([expect.stringContaining(message)]);
    expect(problems.join()).not.toContain('hunter2');
  });

  test.each(['remote.log.storage.system.enable', 'rsm.config.key.prefix', MANAGER])('contradicts %s', (name) => {
    expect(problemsOf({ [REMOTE_STORAGE]: 's3://events', [name]: 'false' })).toEqual([expect.stringContaining(name)]);
  });

  test('any text gives settings or a problem', async () => {
    const addresses = fc.tuple(fc.constantFrom('a', 's3://', 's3://abc/', 'file:'), fc.string({ unit: 'binary' }));
    await fc.assert(
      fc.property(addresses, (parts) => {
        const { settings, problems } = read({ [REMOTE_STORAGE]: parts.join('') });
        expect(settings === undefined).toBe(problems.length > 0);
      }),
    );
  });
});

describe('the configs of plug-ins', () => {
  test("those of Aiven's are obeyed", () => {
    const { settings } = read({
      ...aiven,
      'rsm.config.key.prefix': 'one-',
      'rsm.config.chunk.size': '1024',
      'rsm.config.compression.enabled': 'FALSE',
      'rsm.config.fetch.chunk.cache.size': '-1',
      'rsm.config.fetch.chunk.cache.prefetch.max.size': '0',
      'rsm.config.storage.s3.region': 'eu-west-1',
      'rsm.config.storage.s3.path.style.access.enabled': 'false',
      'rsm.config.storage.aws.access.key.id': 'id',
      'rsm.config.storage.aws.secret.access.key': 'secret',
    });
    expect(settings).toMatchObject({
      location: {
        ...{ kind: 's3', bucket: 'events', prefix: 'one-', region: 'eu-west-1', isPathStyle: false },
        credentials: { accessKeyId: 'id', secretAccessKey: 'secret' },
      },
      ...{ chunkBytes: 1024, readAheadBytes: 0, blockCache: { size: Infinity } },
    });
  });

  test.each([
    ['compression.enabled', 'true'],
    ['encryption.enabled', 'true'],
    ['segment.format', 'iceberg'],
    ['storage.backend.class', 'io.aiven.kafka.tieredstorage.storage.gcs.GcsStorage'],
    ['storage.backend.class', ''],
    ['storage.s3.bucket.name', ''],
    ['storage.s3.multipart.upload.part.size', '1000'],
    ['storage.s3.storage.class', 'DEEP_ARCHIVE'],
    ['storage.s3.endpoint.url', 'minio:9000'],
    ['storage.aws.secret.acces.key', 'hunter2'],
    ['key.prefix', '../'],
    ['chunk.size', '4 MiB'],
  ])('%s=%s is refused by name', (name, value) => {
    const { settings, problems } = read({ ...aiven, [`rsm.config.${name}`]: value });
    expect([settings, problems.map((each) => each.name)]).toEqual([undefined, [`rsm.config.${name}`]]);
    expect(problems[0]?.message).not.toContain('hunter2');
  });

  test.each([
    ['custom.metadata.fields.include', 'OBJECT_KEY'],
    ['fetch.chunk.cache.thread.pool.size', '8'],
    ['key.prefix.mask', 'true'],
    ['compression.heuristic.enabled', 'true'],
    ['encryption.key.pair.id', 'first'],
  ])('%s=%s changes neither objects nor responses, and gets a warning', (name, value) => {
    const { settings, notes } = read({ ...aiven, [`rsm.config.${name}`]: value });
    expect([settings, notes]).toEqual([read(aiven).settings, [`these configs have no effect: rsm.config.${name}`]]);
  });

  test('the size of a cache on disk does not apply to the cache in memory', () => {
    const { settings, notes } = read({
      ...aiven,
      'rsm.config.fetch.chunk.cache.class': 'io.aiven.kafka.tieredstorage.fetch.cache.DiskChunkCache',
      'rsm.config.fetch.chunk.cache.size': '17179869184',
    });
    expect([settings?.blockCache, notes]).toEqual([{}, [expect.stringContaining('fetch.chunk.cache.size')]]);
  });

  test('LocalTieredStorage is a folder, also with another prefix of its configs', () => {
    const { settings } = read({
      ...enabled,
      [MANAGER]: 'org.apache.kafka.server.log.remote.storage.LocalTieredStorage',
      'remote.log.storage.manager.impl.prefix': 'mine.',
      'mine.dir': '/remote',
    });
    expect(settings?.location).toEqual({ kind: 'folder', path: '/remote', prefix: '' });
  });

  test.each([
    [enabled, 'needs a location'],
    [{ ...enabled, [MANAGER]: 'com.example.Tape' }, 'cannot run com.example.Tape'],
    [{ ...aiven, 'remote.log.storage.system.enable': 'false' }, 'has no effect without'],
    [{ 'rsm.config.storage.s3.bucket.name': 'events' }, 'rsm.config.storage.s3.bucket.name has no effect without'],
  ])('%j is a warning, and no remote storage', (configs, note) => {
    expect(read(configs)).toEqual({ settings: undefined, problems: [], notes: [expect.stringContaining(note)] });
  });

  test('options of the metadata manager without an effect are named', () => {
    const topic = 'rlmm.config.remote.log.metadata.topic';
    const { notes } = read({ ...aiven, [`${topic}.min.isr`]: '1', [`${topic}.replicas`]: '3' });
    expect(notes).toEqual([`these configs have no effect: ${topic}.replicas`]);
  });

  test('the variables of an image set them', () => {
    const { properties } = readEnvironment({ KAFKA_RSM_CONFIG_STORAGE_S3_BUCKET_NAME: 'events' });
    expect([...properties]).toEqual([['rsm.config.storage.s3.bucket.name', 'events']]);
  });
});
