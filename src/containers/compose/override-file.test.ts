import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { readProject } from './file/compose-file.ts';
import type { Service } from './file/service.ts';
import { overrideFile } from './override-file.ts';

const folder = mkdtempSync(join(tmpdir(), 'ottla-override-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** The services as Compose would run them with the printed file. compat-tests/platforms/docker runs such files. */
async function overridden(services: object): Promise<Record<string, Service | undefined>> {
  const file = join(folder, 'compose.yaml');
  const override = join(folder, 'ottla.yaml');
  writeFileSync(file, JSON.stringify({ services }));
  writeFileSync(override, (await overrideFile([file], 'ottla:1', {})).text);
  return Object.fromEntries(readProject([file, override], {}).services.map((each) => [each.name, each]));
}

const broker = (id: number, more: object = {}): object => ({
  image: 'confluentinc/cp-kafka:7.6.0',
  environment: { KAFKA_BROKER_ID: id, KAFKA_ZOOKEEPER_CONNECT: 'zookeeper:2181' },
  ...more,
});

test('replaces the images of Kafka, and keeps the others', async () => {
  const services = await overridden({
    zookeeper: { image: 'zookeeper' },
    kafka: broker(1, { build: '.' }),
    registry: { image: 'confluentinc/cp-schema-registry' },
    topics: { image: 'apache/kafka', command: 'kafka-topics --create' },
    connector: { image: 'apache/kafka', command: 'sh -c "kafka-topics --list; curl -X POST connect"' },
    app: { image: 'app' },
  });
  const replaced = Object.values(services).filter((each) => each?.image === 'ottla:1' && !each.isBuilt);
  expect(replaced.map((each) => each?.name)).toEqual(['zookeeper', 'kafka', 'registry', 'topics']);
  expect(services['kafka']?.environment['OTTLA_AS']).toBe('3.6');
});

test.each([
  ['service_started', '1@a:9190,2@b:9190'],
  ['service_healthy', '1@a:9190'],
])('brokers with ZooKeeper and the condition %s get the voters %s', async (condition, voters) => {
  const { a, b } = await overridden({ b: broker(2, { depends_on: { a: { condition } } }), a: broker(1) });
  expect([a, b].map((each) => each?.environment['KAFKA_CONTROLLER_QUORUM_VOTERS'])).toEqual([voters, voters]);
});

test.each([
  ['nc -z localhost 9092', 'nc -z localhost 9092'],
  ['test -f /tmp/kafka-logs/meta.properties', '/app/docker/bin/health-check'],
  ['kcat -L', '/app/docker/bin/health-check'],
])('the health check %s becomes %s', async (check, expected) => {
  expect((await overridden({ kafka: broker(1, { healthcheck: { test: check } }) }))['kafka']?.healthCheck?.at(-1)).toBe(
    expected,
  );
});

test('the data goes into a new volume', async () => {
  const { kafka } = await overridden({ kafka: broker(1, { volumes: ['records:/var/lib/kafka/data'] }) });
  expect(kafka?.mounts.get(kafka.environment['KAFKA_LOG_DIRS'] ?? '')).toEqual({ volume: 'kafka-ottla' });
});

test('a registry in the network of its broker opens no second port 8081', async () => {
  const { registry } = await overridden({
    kafka: broker(1),
    registry: { image: 'bitnami/schema-registry', network_mode: 'service:kafka' },
  });
  expect(registry?.program).toEqual(['/app/docker/bin/forward-registry', '', 'kafka:8081', '']);
});

test.each<[string, object]>([
  [
    "kafka: Ottla's image would not run /docker-entrypoint-initdb.d/topics.sh",
    { kafka: broker(1, { image: 'bitnami/kafka', volumes: ['./topics.sh:/docker-entrypoint-initdb.d/topics.sh'] }) },
  ],
  ...['rpk cluster health -X admin.hosts=panda', 'curl -f http://panda:9644/v1/status/ready'].map(
    (wait): [string, object] => [
      "init: its command needs Redpanda's admin port",
      {
        panda: { image: 'redpandadata/redpanda' },
        init: {
          image: 'redpandadata/redpanda',
          entrypoint: ['sh', '-c', `until ${wait}; do sleep 1; done; rpk topic create a`],
        },
      },
    ],
  ),
])('is refused with "%s"', async (message, services) => {
  await expect(overridden(services)).rejects.toThrow(message);
});

test("a variable of Bitnami's image stays without effect, and the registry keeps its release", async () => {
  const { kafka } = await overridden({
    kafka: broker(1, { environment: { KAFKA_CFG_NUM_PARTITIONS: 5 } }),
    registry: { image: 'confluentinc/cp-schema-registry:7.6.1' },
  });
  expect(kafka?.environment).not.toHaveProperty('KAFKA_CFG_NUM_PARTITIONS');
  expect(kafka?.environment['OTTLA_SCHEMA_REGISTRY_AS']).toBe('7.6');
});
