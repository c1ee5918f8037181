import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { readProject } from './compose-file.ts';
import { overrideFile } from './override-file.ts';
import type { Service } from './service.ts';

const folder = mkdtempSync(join(tmpdir(), 'ottla-override-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** The services as Compose would run them with the printed file. compat-tests/platforms/docker runs such files. */
function overridden(services: object): Record<string, Service | undefined> {
  const [file, override] = [join(folder, 'compose.yaml'), join(folder, 'ottla.yaml')];
  writeFileSync(file, JSON.stringify({ services }));
  writeFileSync(override, overrideFile([file], 'ottla:1', {}).text);
  return Object.fromEntries(readProject([file, override], {}).services.map((each) => [each.name, each]));
}

const broker = (id: number, more: object = {}): object => ({
  image: 'confluentinc/cp-kafka:7.6.0',
  environment: { KAFKA_BROKER_ID: id, KAFKA_ZOOKEEPER_CONNECT: 'zookeeper:2181' },
  ...more,
});

test('replaces the images of Kafka, and keeps the others', () => {
  const services = overridden({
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
])('brokers with ZooKeeper and the condition %s get the voters %s', (condition, voters) => {
  const { a, b } = overridden({ b: broker(2, { depends_on: { a: { condition } } }), a: broker(1) });
  expect([a, b].map((each) => each?.environment['KAFKA_CONTROLLER_QUORUM_VOTERS'])).toEqual([voters, voters]);
});

test.each([
  ['nc -z localhost 9092', 'nc -z localhost 9092'],
  ['test -f /tmp/kafka-logs/meta.properties', '/app/docker/bin/health-check'],
  ['kcat -L', '/app/docker/bin/health-check'],
])('the health check %s becomes %s', (check, expected) => {
  expect(overridden({ kafka: broker(1, { healthcheck: { test: check } }) })['kafka']?.healthCheck?.at(-1)).toBe(
    expected,
  );
});

test('the data goes into a new volume', () => {
  const { kafka } = overridden({ kafka: broker(1, { volumes: ['records:/var/lib/kafka/data'] }) });
  expect(kafka?.mounts.get(kafka.environment['KAFKA_LOG_DIRS'] ?? '')).toEqual({ volume: 'kafka-ottla' });
});

test('a registry in the network of its broker opens no second port 8081', () => {
  const { registry } = overridden({
    kafka: broker(1),
    registry: { image: 'bitnami/schema-registry', network_mode: 'service:kafka' },
  });
  expect(registry?.program).toEqual(['/app/docker/bin/forward-registry', '', 'kafka:8081', '']);
});
