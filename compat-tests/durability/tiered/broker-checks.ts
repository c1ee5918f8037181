/** The built broker with its remote storage in MinIO. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { deleteTopic } from '../../../test/support/requests.ts';
import { MIB } from '../../../test/support/store-checks.ts';
import { Broker, repository } from '../../support/brokers.ts';
import { kcat } from '../../support/toolchain.ts';
import { until } from '../../support/topics.ts';
import { BUCKET, KEYS } from './minio.ts';
import type { RelayFault } from './relay.ts';
import type { Check, Stage } from './stage.ts';
import { FIRST_TIMESTAMP, QUICK, TieredTopic, TOPIC, valueAt, WAIT_MS } from '../../../test/support/tiered-topic.ts';

const run = promisify(execFile);

type Configs = Readonly<Record<string, string>>;

const byAddress = ({ prefix, relay }: Stage): Configs => ({
  'ottla.remote.storage': `s3://${BUCKET}/${prefix}`,
  'rsm.config.storage.s3.endpoint.url': relay.endpoint,
});

const asForPlugin = ({ prefix, relay }: Stage): Configs => ({
  'remote.log.storage.system.enable': 'true',
  'remote.log.storage.manager.class.name': 'io.aiven.kafka.tieredstorage.RemoteStorageManager',
  'remote.log.storage.manager.class.path': '/opt/tiered-storage/*',
  'rsm.config.chunk.size': '4194304',
  'rsm.config.key.prefix': prefix,
  'rsm.config.storage.backend.class': 'io.aiven.kafka.tieredstorage.storage.s3.S3Storage',
  'rsm.config.storage.s3.bucket.name': BUCKET,
  'rsm.config.storage.s3.region': 'us-east-1',
  'rsm.config.storage.s3.endpoint.url': relay.endpoint,
  'rsm.config.storage.s3.multipart.upload.part.size': String(5 * MIB),
  'rsm.config.storage.aws.access.key.id': KEYS.accessKeyId,
  'rsm.config.storage.aws.secret.access.key': KEYS.secretAccessKey,
});

async function withBroker(configs: Configs, use: (broker: Broker, topic: TieredTopic) => Promise<void>): Promise<void> {
  const quiet = { 'ottla.metrics.listener': '', 'ottla.schema.registry.listener': '' };
  const broker = await Broker.start('ottla', { ...QUICK, ...quiet, ...configs });
  try {
    await use(broker, new TieredTopic(broker.port));
  } catch (error) {
    console.log(broker.lastOutput);
    throw error;
  } finally {
    await broker.dispose();
  }
}

function restore({ prefix }: Stage, folder: string, ...flags: string[]): Promise<unknown> {
  const from = ['--remote-storage', `s3://${BUCKET}/${prefix}`, '--data-dir', folder];
  return run(process.execPath, [join(repository, 'dist/cli/main.js'), 'restore', ...from, '--execute', ...flags]);
}

const linesOf = ({ lastOutput }: Broker, pattern: RegExp): string[] =>
  lastOutput.split('\n').filter((line) => pattern.test(line));

const untilLogged = (broker: Broker, pattern: RegExp, count = 1): Promise<void> =>
  until(async () => linesOf(broker, pattern).length >= count, WAIT_MS);

const OUTAGES: readonly (readonly [RelayFault, RegExp])[] = [
  [{ status: 403, code: 'AccessDenied' }, /s3:\/\/records denies access/],
  [{ status: 507, code: 'XMinioStorageFull' }, /s3:\/\/records is full/],
  [{ status: 503, code: 'SlowDown' }, /s3:\/\/records limits the rate/],
  ['reset', /s3:\/\/records cannot be reached/],
];

export const brokerChecks: Readonly<Record<string, Check>> = {
  "with the configs of Aiven's plug-in, kcat reads both tiers after a restart; deleting the topic removes its objects":
    (stage) =>
      withBroker(asForPlugin(stage), async (broker, topic) => {
        await topic.create(12 * MIB);
        await topic.produce(260);
        await topic.untilRemote(240);
        await broker.restart();
        const args = ['-C', '-b', broker.address, '-t', TOPIC, '-o', 'beginning', '-c', '260', '-q', '-D', ''];
        const { stdout } = await run(await kcat(), args, { encoding: 'buffer', maxBuffer: 64 * MIB, timeout: WAIT_MS });
        assert.ok(stdout.equals(Buffer.concat(Array.from({ length: 260 }, (_, offset) => valueAt(offset)))));
        assert.equal(await topic.offset(FIRST_TIMESTAMP + 177), 177);
        assert.equal((await stage.minio.keys(stage.prefix + TOPIC)).length, 6);
        assert.deepEqual(linesOf(broker, /rsm\.config|rlmm\.config|remote\.log\.storage|made-up-secret/), []);
        await topic.withWire((wire) => deleteTopic(wire, TOPIC));
        await until(async () => (await stage.minio.keys(stage.prefix + TOPIC)).length === 0, WAIT_MS);
      }),

  'a store that denies, is full, throttles or is away gets one line; nothing is deleted, and uploads resume': (stage) =>
    withBroker(byAddress(stage), async (broker, topic) => {
      await topic.create();
      await topic.produce(11);
      for (const [at, [fault, line]] of OUTAGES.entries()) {
        const localStart = topic.end - 1;
        await topic.untilRemote(localStart);
        let requests = 0;
        stage.relay.fault = () => (requests++, fault);
        await topic.produce(10);
        await untilLogged(broker, line);
        const before = requests;
        await until(async () => requests > before + 3, WAIT_MS);
        assert.equal(await topic.localStart(), localStart);
        await topic.assertReadable(localStart);
        assert.equal(linesOf(broker, /remote storage fails/).filter((each) => line.test(each)).length, 1);
        stage.relay.fault = undefined;
        await untilLogged(broker, /remote storage works again/, at + 1);
      }
      await topic.untilRemote(topic.end - 1);
      await topic.assertReadable();
    }),

  'a damaged object is not served, and is served again after its repair': (stage) =>
    withBroker(byAddress(stage), async (broker, topic) => {
      await topic.create();
      await topic.produce(31);
      await topic.untilRemote(30);
      const key = (await stage.minio.keys(stage.prefix + TOPIC)).filter((each) => each.endsWith('.log'))[1] ?? '';
      const whole = await stage.minio.get(key);
      // The checksum of a batch does not cover this byte of its leader epoch.
      const changed = Buffer.from(whole).fill(1, 15, 16);
      for (const damaged of [changed, whole.subarray(0, -1)]) {
        await stage.minio.put(key, damaged);
        assert.deepEqual(await topic.read(), { offset: 10, error: 'UNKNOWN_SERVER_ERROR' });
        await topic.assertReadable(20);
      }
      await untilLogged(broker, /\.log in s3:\/\/records.* is damaged/);
      await stage.minio.put(key, whole);
      await until(async () => (await topic.read()).offset === topic.end, WAIT_MS);
    }),

  'a second cluster cannot write to the prefix, and a restore after the loss of all folders serves the records': (
    stage,
  ) =>
    withBroker(byAddress(stage), async (broker, topic) => {
      await topic.create();
      await topic.produce(31);
      await topic.untilRemote(30);
      await withBroker(byAddress(stage), async (second, other) => {
        await other.create();
        await other.produce(11);
        await untilLogged(second, /belongs to another cluster/);
      });
      assert.equal((await stage.minio.keys(stage.prefix + TOPIC)).length, 9);
      await broker.down();
      rmSync(broker.dataFolder, { recursive: true });
      await restore(stage, broker.dataFolder);
      await broker.up();
      await topic.untilReady();
      topic.end = 30;
      await topic.produce(11);
      await topic.untilRemote(40);
      await topic.assertReadable();
    }),

  'a rehearsal beside the running cluster, from a restore or from a copied folder, deletes nothing': (stage) =>
    withBroker({ ...byAddress(stage), 'remote.log.manager.task.interval.ms': '2000' }, async (broker, topic) => {
      await topic.create();
      await topic.produce(31);
      await topic.untilRemote(30);
      const rehearse = (fill: (folder: string) => unknown, refusal: RegExp): Promise<void> =>
        withBroker(byAddress(stage), async (second, same) => {
          await second.down();
          rmSync(second.dataFolder, { recursive: true });
          await fill(second.dataFolder);
          await second.up();
          same.end = 30;
          await same.untilReady();
          await same.assertReadable();
          await same.withWire((wire) => deleteTopic(wire, TOPIC));
          await untilLogged(second, refusal);
        });
      await rehearse((folder) => restore(stage, folder, '--read-only'), /restored with --read-only/);
      await rehearse((folder) => cpSync(broker.dataFolder, folder, { recursive: true }), /this data folder is a copy/);
      await topic.produce(10);
      await topic.untilRemote(40);
      await topic.assertReadable();
    }),

  'after kill -9 in a multipart upload, no record is lost and no part is left': (stage) =>
    withBroker(byAddress(stage), async (broker, topic) => {
      let key: string | undefined;
      stage.relay.fault = ({ path }) => {
        if (!path.includes('partNumber=2')) return undefined;
        key = path.slice(`/${BUCKET}/`.length, path.indexOf('?'));
        return 'never answer';
      };
      await topic.create(9 * MIB);
      await topic.produce(100);
      await until(async () => key !== undefined, WAIT_MS);
      await broker.kill();
      assert.equal(await stage.minio.uploads(key ?? ''), 1);
      stage.relay.fault = undefined;
      await broker.up();
      await topic.untilRemote(90);
      await topic.assertReadable();
      await until(async () => (await stage.minio.uploads(key ?? '')) === 0, WAIT_MS);
      assert.equal((await stage.minio.keys(stage.prefix + TOPIC)).length, 3);
    }),
};
