/** Downloads and compiles what the suites need. Everything is cached, so a second run takes seconds. */
import { join } from 'node:path';
import { repository } from '../support/brokers.ts';
import { APPLICATIONS } from '../test-kit/first-test/applications.ts';
import { install } from '../support/installed.ts';
import * as toolchain from '../support/toolchain.ts';
import { lightJava } from './light-java.ts';

type Steps = Readonly<Record<string, () => Promise<unknown>>>;

const clients = join(repository, 'compat-tests/clients/behaviours/clients');

/** The lanes run at the same time, the steps of each in order. */
const LANES: readonly Steps[] = [
  {
    'Apache Kafka': lightJava,
    'the older Apache Kafka': toolchain.olderKafkaClassPath,
    'franz-go': () => toolchain.compiledGo(join(clients, 'go'), 'franz'),
    sarama: () => toolchain.compiledGo(join(clients, 'go'), 'sarama'),
    'the applications of first-test': () =>
      Promise.all(APPLICATIONS.filter(({ isWrapper }) => isWrapper !== true).map(({ command }) => command())),
    'the released Ottla': () => toolchain.releasedOttla(toolchain.RELEASED_COMMIT),
    'the artifacts': install,
  },
  {
    kcat: toolchain.kcat,
    'Testcontainers for Node': toolchain.testcontainersForNode,
    'Testcontainers for Python': toolchain.testcontainersForPython,
    'Testcontainers for Go': toolchain.testcontainersForGo,
    Chromium: toolchain.chromium,
    BusyBox: toolchain.busybox,
    Prometheus: toolchain.prometheusPrograms,
    PostgreSQL: toolchain.postgresPrograms,
    etcd: toolchain.etcdProgram,
    helm: toolchain.helm,
    Kubernetes: toolchain.kubernetesPrograms,
    DuckDB: toolchain.duckdb,
    MinIO: toolchain.minioProgram,
    'confluent-kafka': toolchain.confluentPython,
    'the serializers of confluent-kafka': toolchain.confluentRegistryPython,
    '@confluentinc/schemaregistry': toolchain.confluentSchemaRegistry,
    '@platformatic/kafka': toolchain.platformaticKafka,
    'Node for Windows': toolchain.windowsNode,
    Bun: toolchain.bunProgram,
    'Node for ARM64': toolchain.arm64Node,
  },
];

const FOR_LONG_RUNS: Steps = {
  kafrust: () => toolchain.compiledRust(join(clients, 'rust'), 'rust-client'),
  '@confluentinc/kafka-javascript': toolchain.confluentJavascript,
  'Apache Kafka 2.8': toolchain.zookeeperKafkaClassPath,
};

/** Only prints a failure, because the suites that need the tool fail with the same reason. */
export async function prepare(isLong: boolean): Promise<void> {
  await Promise.all(
    [...LANES, ...(isLong ? [FOR_LONG_RUNS] : [])].map(async (steps) => {
      for (const [name, step] of Object.entries(steps)) {
        const startedMs = performance.now();
        const outcome = await step().then(
          () => `${Math.round((performance.now() - startedMs) / 1000)} s`,
          (error: unknown) => `failed: ${String(error).slice(0, 300)}`,
        );
        console.log(`   prepared ${name} (${outcome})`);
      }
    }),
  );
}
