/** Ottla and Apache Kafka with Aiven's plug-in use the same data folder and the same remote folder in turn. */
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { deleteTopic } from '../../../test/support/requests.ts';
import { Broker, type BrokerKind } from '../../support/brokers.ts';
import { OLDER_RELEASE } from '../../support/toolchain.ts';
import { until } from '../../support/topics.ts';
import { pluginOnFolder, prepareFolder } from './aiven-plugin.ts';
import { FIRST_TIMESTAMP, QUICK, TieredTopic, TOPIC, WAIT_MS } from '../../../test/support/tiered-topic.ts';
import { MIB } from '../../../test/support/store-checks.ts';

async function handOver(first: BrokerKind, ...others: readonly BrokerKind[]): Promise<void> {
  const configs = {
    ...QUICK,
    ...(await pluginOnFolder()),
    'rsm.config.chunk.size': '300000',
    'rsm.config.key.prefix': 'a/b-',
  };
  // With `ottla.as`, Ottla formats the folder for that release.
  const broker = await Broker.start(first, { ...configs, 'ottla.as': OLDER_RELEASE }, false, prepareFolder);
  try {
    const topic = await new TieredTopic(broker.port).create(3 * MIB);
    for (const next of others) {
      await topic.produce(70);
      await topic.untilRemote(topic.end - 32);
      await broker.down();
      await broker.upAs(next);
      await topic.untilReady();
      // Apache Kafka answers UNKNOWN_SERVER_ERROR until its metadata manager has started.
      await until(async () => (await topic.read()).offset > 0, WAIT_MS);
      await topic.assertReadable();
      await topic.assertReadable(topic.end - 55);
      for (const offset of [5, topic.end - 45])
        await until(async () => (await topic.offset(FIRST_TIMESTAMP + offset)) === offset, WAIT_MS);
    }
    const objects = (): string[] =>
      readdirSync(join(broker.dataFolder, '../remote'), { recursive: true, encoding: 'utf8' }).filter((path) =>
        new RegExp(`^a/b-${TOPIC}-.*\\.(log|indexes|rsm-manifest)$`).test(path),
      );
    assert.ok(objects().length >= 6 * others.length);
    await topic.withWire((wire) => deleteTopic(wire, TOPIC));
    await until(async () => objects().length === 0, WAIT_MS);
  } catch (error) {
    console.log(broker.lastOutput);
    throw error;
  } finally {
    await broker.dispose();
  }
}

export const handOverChecks: Readonly<Record<string, () => Promise<void>>> = {
  "hand-over from Ottla to Aiven's plug-in and back": () => handOver('ottla', 'apache', 'ottla'),
  "hand-over from Aiven's plug-in to Ottla and back": () => handOver('apache', 'ottla', 'apache'),
};
