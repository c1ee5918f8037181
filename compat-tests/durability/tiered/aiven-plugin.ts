import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { FOLDER, type Broker } from '../../support/brokers.ts';
import { mavenJars, OLDER_RELEASE } from '../../support/toolchain.ts';

const ARTIFACT = 'io.aiven:tiered-storage-for-apache-kafka';
/** The newest release on Maven Central. It does not run on Apache Kafka 4.4. */
const VERSION = '1.0.0';

/** The configs of either broker for Aiven's plug-in on a folder. Makes this process start Apache Kafka in its older release. */
export async function pluginOnFolder(): Promise<Record<string, string>> {
  process.env['KAFKA_VERSION'] = `${OLDER_RELEASE}.0`;
  const folders: string[] = [];
  for (const part of ['core', 'storage-filesystem'])
    folders.push(await mavenJars(`${ARTIFACT}-${part}:${VERSION}`, ['org.apache.kafka', 'org.slf4j']));
  return {
    'remote.log.storage.system.enable': 'true',
    'remote.log.storage.manager.class.name': 'io.aiven.kafka.tieredstorage.RemoteStorageManager',
    'remote.log.storage.manager.class.path': folders.map((folder) => join(folder, '*')).join(':'),
    'remote.log.metadata.manager.listener.name': 'PLAINTEXT',
    'rsm.config.storage.backend.class': 'io.aiven.kafka.tieredstorage.storage.filesystem.FileSystemStorage',
    'rsm.config.storage.root': `${FOLDER}/remote`,
    'rsm.config.chunk.size': '4194304',
  };
}

/** The plug-in does not create its folder. */
export async function prepareFolder({ dataFolder }: Broker): Promise<void> {
  mkdirSync(join(dataFolder, '../remote'));
}
