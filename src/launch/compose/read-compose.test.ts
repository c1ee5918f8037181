import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, describe, expect, test } from '@jest/globals';
import { fc } from '../../../test/kit/fast-check.ts';
import { isError } from '../../base/index.ts';
import type { Variables } from '../container/variables.ts';
import type { StartOptions } from '../plan/start-options.ts';
import { interpolate, readEnvFile } from './interpolation.ts';
import { readCompose, type Composition } from './read-compose.ts';

const root = mkdtempSync(join(tmpdir(), 'ottla-compose-'));
afterAll(() => rmSync(root, { recursive: true }));

interface Given {
  readonly files?: Readonly<Record<string, string | Buffer>>;
  readonly variables?: Variables;
  readonly options?: Partial<StartOptions>;
}

function read(
  content: string | Buffer | object,
  { files = {}, variables = {}, options = {} }: Given = {},
): Composition {
  const folder = mkdtempSync(join(root, 'project-'));
  const compose =
    typeof content === 'string' || Buffer.isBuffer(content) ? content : JSON.stringify({ services: content });
  for (const [name, text] of Object.entries({ 'compose.yaml': compose, ...files })) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  const names = ['compose.yaml', ...Object.keys(files).filter((name) => name === 'override.yaml')];
  return readCompose(
    names.map((name) => join(folder, name)),
    { metrics: true, schemaRegistry: true, ...options },
    variables,
  );
}

const configsOf = ({ clusters }: Composition): Record<string, string> =>
  Object.fromEntries(clusters[0].brokers[0]?.configs ?? []);

const kafka = (environment: object = {}, more: object = {}): object => ({
  image: 'apache/kafka',
  ports: ['9092:9092'],
  environment: { KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://localhost:9092', ...environment },
  ...more,
});

describe('variables', () => {
  const scope = () => ({ variables: { SET: 'a', EMPTY: '' }, unset: new Set<string>() });

  test.each([
    ['$SET/${SET}/$$SET/$', 'a/a/$SET/$'],
    ['${EMPTY:-b}/${EMPTY-b}/${NONE-b}/${SET:-b}', 'b//b/a'],
    ['${SET:+b}/${EMPTY:+b}/${EMPTY+b}/${NONE+b}', 'b//b/'],
    ['${NONE:-${OTHER:-${SET}}x}y', 'axy'],
    ['${SET:?why}${EMPTY?why}${constructor}', 'a'],
  ])('%s is %s', (text, expected) => {
    expect(interpolate(text, scope(), 'file')).toBe(expected);
  });

  test('a file of variables has comments, quotes, and references to earlier lines', () => {
    const text = `# A=0\nexport A=1 # one\nB="\${A}\\n#2"\nC='\${A}'\n\nD = x#y \nE= # none`;
    expect(readEnvFile(text, scope(), '.env')).toEqual({ A: '1', B: '1\n#2', C: '${A}', D: 'x#y', E: '' });
  });

  test('any text is either read or refused with a message', () => {
    const parts = fc.constantFrom('${', '}', '$', 'SET', ':-', ':?', '+', '"', "'", '\\', '\n', 'A=', ' #');
    fc.assert(
      fc.property(fc.array(parts, { maxLength: 30 }), (words) => {
        try {
          return typeof readEnvFile(`A=${words.join('')}`, scope(), '.env')['A'] === 'string';
        } catch (error) {
          return isError(error, 'UnusableConfigError');
        }
      }),
    );
  });
});

describe('the file', () => {
  const YAML = `x-common: &common
  KAFKA_LISTENERS: PLAINTEXT://:9092
  KAFKA_AUTO_CREATE_TOPICS_ENABLE: false
services:
  kafka:
    image: apache/kafka:\${TAG}
    env_file: [kafka.env, { path: local.env, required: false }]
    ports: [{ target: 9092, published: "\${PORT:-1}" }]
    environment:
      <<: *common
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://localhost:\${PORT}
      KAFKA_LOG_RETENTION_MS: 9223372036854775807
      KAFKA_BROKER_RACK:
`;
  const given = {
    files: { '.env': 'TAG=3.7.1\nPORT=2\n', 'kafka.env': 'KAFKA_NUM_PARTITIONS=4\nKAFKA_LOG_RETENTION_MS=1\n' },
    variables: { PORT: '19092', KAFKA_BROKER_RACK: 'east', KAFKA_MESSAGE_MAX_BYTES: '1' },
  };

  test.each([
    ['UTF-8', Buffer.from(YAML)],
    ['UTF-8 with a byte-order mark and CRLF', Buffer.from(`\ufeff${YAML.replaceAll('\n', '\r\n')}`)],
    ['UTF-16', Buffer.from(`\ufeff${YAML}`, 'utf16le')],
  ])('has anchors, and variables from the host, .env and env_file (%s)', (_, bytes) => {
    expect(configsOf(read(bytes, given))).toEqual({
      listeners: 'PLAINTEXT://localhost:19092',
      'advertised.listeners': 'PLAINTEXT://localhost:19092',
      'auto.create.topics.enable': 'false',
      'log.retention.ms': '9223372036854775807',
      'num.partitions': '4',
      'broker.rack': 'east',
      'ottla.as': '3.7',
    });
  });

  test('can include, extend and be overridden by other files', () => {
    const files = {
      'parts/kafka.yaml':
        'services: { kafka: { extends: { file: base.yaml, service: base }, environment: [KAFKA_NUM_PARTITIONS=2] } }',
      'parts/base.yaml': JSON.stringify({
        services: { base: kafka({ KAFKA_NUM_PARTITIONS: 1, KAFKA_BROKER_RACK: 'east' }) },
      }),
      'override.yaml': 'services: { kafka: { environment: { KAFKA_BROKER_RACK: west } } }',
    };
    expect(configsOf(read('include: [parts/kafka.yaml]', { files }))).toMatchObject({
      'num.partitions': '2',
      'broker.rack': 'west',
    });
  });

  test('may have other services that are incomplete', () => {
    const shop = { build: '.', env_file: 'missing.env', ports: ['${PORT:?}:${PORT}'] };
    expect(read({ kafka: kafka(), shop }).lines).toEqual(['Left out: shop']);
  });

  test.each<[string, string | object]>([
    ['it has no services', ''],
    ['is not YAML', 'services: ['],
    ['ports of the service kafka has a form', { kafka: kafka({}, { ports: 9092 }) }],
    ['uses the tag !reset', 'services: { kafka: { ports: !reset [] } }'],
    ['includes itself', 'include: [compose.yaml]'],
    ['extends itself', { kafka: kafka({}, { extends: 'kafka' }) }],
    ['needs the variable HOST: set it', { kafka: kafka({ KAFKA_BROKER_RACK: '${HOST:?set it}' }) }],
    ['has the invalid port "99999:9092"', { kafka: kafka({}, { ports: ['99999:9092'] }) }],
    ['has 3 replicas', { kafka: kafka({}, { deploy: { replicas: 3 } }) }],
    ['has no Kafka broker', { db: { image: 'postgres' } }],
    ['names none of their profiles: kafka', { kafka: kafka({}, { profiles: ['test'] }) }],
    ['PLAINTEXT has port 9092, which is not published', { kafka: kafka({}, { ports: [] }) }],
    [
      'advertises kafka-1, a name that only containers know',
      { kafka: kafka({ KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://kafka-1:9092' }) },
    ],
    [
      'are not set, and count as empty: IP',
      { 'kafka-1': kafka({ KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://${IP}:9092' }) },
    ],
    ['RACK_COMMAND is a command, and Ottla runs none', { kafka: kafka({ RACK_COMMAND: 'hostname' }) }],
    [
      'a and b have the same id',
      Object.fromEntries(
        ['a', 'b'].map((name) => [name, kafka({ KAFKA_BROKER_ID: 1, KAFKA_ZOOKEEPER_CONNECT: 'z:1' })]),
      ),
    ],
  ])('is refused with "%s"', (message, content) => {
    expect(() => read(content)).toThrow(message);
  });
});

describe('a broker', () => {
  test.each([
    ['apache/kafka:3.8.0', '3.8'],
    ['docker.io/bitnami/kafka:3', '3.9'],
    ['bitnamilegacy/kafka:4.0.0-debian-12-r1@sha256:ab', '4.0'],
    ['confluentinc/cp-kafka:7.4.1', '3.4'],
    ['confluentinc/cp-server:6.2.0', '2.8'],
    ['confluentinc/cp-kafka:5.4.2', '2.8'],
    ['wurstmeister/kafka:2.13-2.8.1', '2.8'],
    ['apache/kafka:latest', '4.4'],
    ['example/kafka:1.0', '4.4'],
  ])('with the image %s imitates %s, unless the user names a release', (image, release) => {
    expect(read({ kafka: kafka({}, { image }) }).clusters[0].release).toBe(release);
    expect(read({ kafka: kafka({}, { image }) }, { options: { as: '4.1' } }).clusters[0].release).toBe('4.1');
  });

  test('listens on loopback and advertises it, unless a host is given', () => {
    const advertised = 'INNER://kafka-1:29092,OUTER://192.0.2.1:9094';
    const services = {
      'kafka-1': kafka({ KAFKA_ADVERTISED_LISTENERS: advertised }, { ports: ['9093-9094:9093-9094'] }),
    };
    expect(configsOf(read(services))).toMatchObject({
      listeners: 'OUTER://localhost:9094,INNER://localhost:0',
      'advertised.listeners': 'OUTER://localhost:9094,INNER://localhost:0',
    });
    expect(read(services).warnings).toEqual([
      expect.stringContaining('instead of 192.0.2.1'),
      expect.stringContaining('published ports: 9093'),
    ]);
    expect(configsOf(read(services, { options: { host: '0.0.0.0' } }))).toMatchObject({
      listeners: 'OUTER://:9094,INNER://localhost:0',
      'advertised.listeners': 'OUTER://192.0.2.1:9094,INNER://localhost:0',
    });
  });

  test('reads mounted key stores, and leaves out a listener whose files are not mounted', () => {
    const environment = {
      KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://localhost:9092,SSL://localhost:9093',
      KAFKA_SSL_KEYSTORE_FILENAME: 'broker.jks',
    };
    const ports = ['9092:9092', '9093:9093'];
    const mounted = read({ kafka: kafka(environment, { ports, volumes: ['./keys:/etc/kafka/secrets:ro'] }) });
    expect(configsOf(mounted)['ssl.keystore.location']).toMatch(/project-\w+.keys.broker\.jks$/);
    const bare = read({ kafka: kafka(environment, { ports }) });
    expect([configsOf(bare)['listeners'], bare.warnings]).toEqual([
      'PLAINTEXT://localhost:9092',
      [expect.stringContaining('listener SSL is left out')],
    ]);
  });

  test('of Redpanda has its ports', () => {
    const command =
      'redpanda start --kafka-addr in://0.0.0.0:9092,out://0.0.0.0:19092 --advertise-kafka-addr=in://panda:9092,out://localhost:19092';
    const panda = { image: 'redpandadata/redpanda', command, ports: ['19092:19092', '18081:8081', '18082:8082'] };
    expect(read({ panda }).clusters[0].line).toBe(
      'Taken: panda (port 19092) as Apache Kafka 4.4; the schema registry (port 18081); the HTTP proxy (port 18082)',
    );
  });
});

describe('the start tells of', () => {
  test('a listener that sends its clients to a port that is not published', () => {
    expect(read({ kafka: kafka({}, { ports: ['19092:9092'] }) }).warnings).toEqual([
      expect.stringContaining('is published on port 19092, but sends its clients to port 9092'),
    ]);
  });

  test('an advertised address that is also the host name of the container', () => {
    const service = kafka({ KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://192.0.2.1:9092' }, { hostname: '192.0.2.1' });
    expect(read({ service }).warnings).toEqual([expect.stringContaining('advertises localhost instead of 192.0.2.1')]);
  });

  test('the hooks that prepare a broker, and not of a health check that only reads', () => {
    const linesOf = (more: object): readonly string[] => read({ kafka: kafka({}, more) }).lines;
    const create = 'kafka-topics --create --topic orders';
    expect(linesOf({ post_start: [{ command: create }] })).toEqual([`Not run: a hook of kafka: ${create}`]);
    expect(linesOf({ healthcheck: { test: ['CMD-SHELL', create] } })).toEqual([`Not run: a hook of kafka: ${create}`]);
    expect(linesOf({ healthcheck: { test: 'kafka-topics --list' } })).toEqual([]);
  });

  test('the release in an image that is too old to imitate', () => {
    expect(read({ kafka: kafka({}, { image: 'confluentinc/cp-kafka:3.3.3' }) }).warnings).toEqual([
      expect.stringContaining('the image has Apache Kafka 0.11;'),
    ]);
  });

  test('an override file that it was not given', () => {
    expect(read({ kafka: kafka() }, { files: { 'compose.override.yml': 'services: {}' } }).lines).toEqual([
      expect.stringMatching(/^Not read: .*; to apply it, add --compose .*compose\.override\.yml$/),
    ]);
  });

  test('the registry that runs, and refuses an unknown compatibility level', () => {
    const withLevel = (level: string): object => ({
      kafka: kafka(),
      registry: {
        image: 'bitnami/schema-registry',
        ports: ['8081:8081'],
        environment: { SCHEMA_REGISTRY_AVRO_COMPATIBILY_LEVEL: level },
      },
    });
    expect(read(withLevel('none'))).toMatchObject({ clusters: [{ compatibility: 'NONE' }], warnings: [] });
    expect(() => read(withLevel('ful'))).toThrow('is FUL, which is no compatibility level');
    const without = read(withLevel('none'), { options: { schemaRegistry: false } });
    expect([without.clusters[0].line, ...without.lines]).toEqual([
      'Taken: kafka (port 9092) as Apache Kafka 4.4',
      'Left out: registry',
    ]);
  });
});
