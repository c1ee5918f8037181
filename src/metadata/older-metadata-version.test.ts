import { expect, test } from '@jest/globals';
import { MemoryFileSystem, SeededRandom, silentLogger, SimulatedClock } from '../base/index.ts';
import { ErrorCode } from '../wire/index.ts';
import { decodeMetadataRecord } from '../wire/messages/index.ts';
import { batchesOf, recordsOf } from '../wire/records/index.ts';
import { ConfigResourceType } from './configs.ts';
import { LocalCluster } from './local-cluster.ts';
import { encodeSnapshot } from './snapshot.ts';

const DIRECTORY = '/data/__cluster_metadata-0';
const LOG_DIRECTORY = 'tzM7AAGGBF9n1V_pcJNrlA';

/** A directory as the release of Apache Kafka with this metadata.version formats it. */
function formatted(metadataVersion: number): MemoryFileSystem {
  const fs = new MemoryFileSystem();
  fs.makeDirectory('/data');
  const features = [
    { type: 'FeatureLevelRecord', value: { name: 'metadata.version', featureLevel: metadataVersion } },
  ] as const;
  fs.replaceFile('/data/bootstrap.checkpoint', encodeSnapshot(features, { epoch: 0, lastTimestampMs: 0, now: 0 }));
  return fs;
}

/** Creates a topic and a snapshot in the directory. */
async function use(fs: MemoryFileSystem): Promise<{ readonly cordoning: number | undefined }> {
  const configs = {
    ...{ 'node.id': '1', 'log.dirs': '/data', 'process.roles': 'broker,controller' },
    'metadata.log.max.record.bytes.between.snapshots': '1',
  };
  const cluster = await LocalCluster.open({
    ...{ fs, clock: new SimulatedClock(), random: new SeededRandom(7), logger: silentLogger },
    ...{ directory: DIRECTORY, nodeId: 1, clusterId: 'EQwzzqGbRfymgv3BSpszpw', rack: null },
    logDirectoryIds: [LOG_DIRECTORY],
    endpoints: [{ listener: 'PLAINTEXT', host: 'localhost', port: 9092, securityProtocol: 0 }],
    config: new Map(Object.entries(configs)),
  });
  const assignments = [{ partitionIndex: 0, brokerIds: [1] }];
  const topics = [{ name: 'orders', numPartitions: -1, replicationFactor: -1, assignments, configs: [] }];
  await cluster.request('createTopics', { topics, timeoutMs: 1000, validateOnly: false });
  await cluster.cordon([LOG_DIRECTORY]);
  const { responses } = await cluster.request('incrementalAlterConfigs', {
    resources: [
      {
        ...{ resourceType: ConfigResourceType.broker, resourceName: '1' },
        configs: [{ name: 'cordoned.log.dirs', configOperation: 0, value: '/data' }],
      },
    ],
    validateOnly: false,
  });
  await new Promise((resolve) => setImmediate(resolve));
  await cluster.close({ fence: true });
  return { cordoning: responses[0]?.errorCode };
}

/** The versions of the records in the log and the snapshots, by type. */
function versionsIn(fs: MemoryFileSystem): Record<string, number[]> {
  const versions: Record<string, Set<number>> = {};
  for (const name of fs.list(DIRECTORY).filter((each) => /\.(log|checkpoint)$/.test(each)))
    for (const batch of batchesOf(fs.readFile(`${DIRECTORY}/${name}`)))
      for (const { value } of batch.isControl ? [] : recordsOf(batch, { maxBytes: 1 << 20 })) {
        const { type, version } = decodeMetadataRecord(value ?? Buffer.alloc(0));
        (versions[type] ??= new Set()).add(version);
      }
  return Object.fromEntries(Object.entries(versions).map(([type, found]) => [type, [...found].sort()]));
}

// Apache Kafka does not start on a log with record versions that are newer than the release.
test.each([
  ['4.3', 30, { RegisterBrokerRecord: [4], PartitionRecord: [2] }, ErrorCode.NONE],
  ['4.1', 27, { RegisterBrokerRecord: [3], PartitionRecord: [2] }, ErrorCode.INVALID_CONFIG],
  ['3.9', 21, { RegisterBrokerRecord: [3], PartitionRecord: [1] }, ErrorCode.INVALID_CONFIG],
  ['3.6', 14, { RegisterBrokerRecord: [1], PartitionRecord: [0] }, ErrorCode.INVALID_CONFIG],
])(
  'a folder formatted by Apache Kafka %s gets only records that this release of Kafka can read',
  async (_, level, versions, cordoning) => {
    const fs = formatted(level);
    expect(await use(fs)).toEqual({ cordoning });
    expect(versionsIn(fs)).toMatchObject(versions);
    // The folder opens again.
    await use(fs);
  },
);
