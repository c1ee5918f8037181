/** The variables of the images of Apache Kafka, Confluent, Bitnami and wurstmeister. compat-tests/platforms/image runs them in containers. */
import { hostname } from 'node:os';
import { afterEach, describe, expect, jest, test } from '@jest/globals';
import { withNamedFolder } from '../../src/containers/image/default-folder.ts';
import { ImageStart } from '../../src/containers/image/image-start.ts';
import { topicsToCreate } from '../../src/containers/image/topics-variable.ts';
import {
  resolveVariables,
  variableNotes,
  type Container,
  type Variables,
} from '../../src/containers/image/variables.ts';
import type { StartOptions } from '../../src/settings/index.ts';
import type { StartSettings } from '../../src/settings/start-settings.ts';
import { readPropertiesFile } from '../../src/config/index.ts';
import { diskFileSystem, MemoryFileSystem } from '../../src/base/index.ts';
import { endAll, ottla, printed, ready } from '../support/command.ts';
import { fc } from '../support/fast-check.ts';
import { fileWith, SAVED_FORMS, script } from '../support/kafka-script.ts';

jest.setTimeout(120_000);
afterEach(endAll);

const containerWith = (files: Readonly<Record<string, string>> = {}): Container => ({
  hasFile: (path) => path in files,
  readText: (path) => files[path] ?? '',
  list: (path) =>
    Object.keys(files).flatMap((file) =>
      file.startsWith(`${path}/`) ? file.slice(path.length + 1).split('/', 1) : [],
    ),
  mounts: () => ['/', ...(files['mounts']?.split(' ') ?? [process.cwd()])],
  run: (variable) => ({ HOSTNAME_COMMAND: 'my-host', PORT_COMMAND: '32768' })[variable] ?? '7',
});

function image(
  given: Variables,
  files: Readonly<Record<string, string>> = {},
  file: string | true = true,
  flags: Partial<StartOptions & { mode: 'server' }> = {},
): ImageStart {
  const container = containerWith(files);
  const logger = { debug() {}, info() {}, warn() {}, error() {} };
  return new ImageStart(
    { mode: 'server', metrics: true, schemaRegistry: true, image: file, ...flags },
    resolveVariables(given, container),
    container,
    logger,
  );
}

const settings = (...args: Parameters<typeof image>): StartSettings => image(...args).readSettings(new Map());

const listening = (variables: Variables): string[] =>
  settings(variables).listeners.map(({ port, advertised }) => `${port} ${advertised?.host}:${advertised?.port}`);

const configsOf = ({ config }: StartSettings): Record<string, string> =>
  Object.fromEntries(config.layers.flatMap(({ properties }) => [...properties]));

const ZOOKEEPER = { KAFKA_ZOOKEEPER_CONNECT: 'zookeeper:2181' };

describe('the port and the advertised address', () => {
  test.each<[Variables, string]>([
    [{}, '9092 localhost:9092'],
    [{ KAFKA_NUM_PARTITIONS: '3', KAFKA_PORT: 'tcp://10.0.0.1:9092' }, '9092 localhost:9092'],
    [{ KAFKA_ADVERTISED_PORT: 'tcp://10.0.0.1:9092', KAFKA_CFG_SERVICE_PORT_FILE: '1' }, '9092 localhost:9092'],
    [{ KAFKA_CFG_LISTENERS: 'PLAINTEXT://:9094' }, `9094 ${hostname()}:9094`],
    [{ KAFKA_CFG_ZOOKEEPER_CONNECT: 'zookeeper:2181' }, `9092 ${hostname()}:9092`],
    [{ KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://localhost:29092' }, '9092 localhost:29092'],
    [{ ...ZOOKEEPER, KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://localhost:29092' }, '29092 localhost:29092'],
    [{ ...ZOOKEEPER, KAFKA_CFG_ADVERTISED_LISTENERS: 'PLAINTEXT://localhost:29092' }, '9092 localhost:29092'],
    [{ ...ZOOKEEPER, KAFKA_ADVERTISED_PORT: '9093', KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://h:9093' }, '9092 h:9093'],
    [{ KAFKA_ADVERTISED_HOST_NAME: 'kafka', KAFKA_PORT: '9094' }, '9094 kafka:9094'],
    [{ KAFKA_ADVERTISED_HOST_NAME: 'kafka', KAFKA_ADVERTISED_PORT: '19092' }, '9092 kafka:19092'],
    [{ KAFKA_ADVERTISED_HOST_NAME: 'old', KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://new:9092' }, '9092 new:9092'],
    [{ HOSTNAME_COMMAND: 'x' }, '9092 my-host:9092'],
    [
      {
        HOSTNAME_COMMAND: 'x',
        PORT_COMMAND: 'y',
        KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://_{HOSTNAME_COMMAND}:_{PORT_COMMAND}',
      },
      '9092 my-host:32768',
    ],
  ])('of %j are %s', (variables, expected) => {
    expect(listening(variables)).toEqual([expected]);
  });

  test('of a listener in --config are localhost, unless it overrides a server.properties', () => {
    const config = new Map([['listeners', 'PLAINTEXT://:9094']]);
    const hosts = [true as const, fileWith('')].map(
      (file) => settings({}, {}, file, { config }).listeners[0]?.advertised?.host,
    );
    expect(hosts).toEqual(['localhost', hostname()]);
  });

  test('apply to the listener of --secure', () => {
    const variables = { KAFKA_ADVERTISED_HOST_NAME: 'kafka', KAFKA_PORT: '9094' };
    const ofSecure = new Map([
      ['listeners', 'SASL_SSL://:9092'],
      ['inter.broker.listener.name', 'SASL_SSL'],
    ]);
    expect(image(variables, {}, true, { secure: true }).readSettings(ofSecure).listeners).toMatchObject([
      { name: 'SASL_SSL', port: 9094, advertised: { host: 'kafka', port: 9094 } },
    ]);
  });
});

describe('brokers that were written for ZooKeeper', () => {
  const cluster = { ...ZOOKEEPER, KAFKA_CONTROLLER_QUORUM_VOTERS: '1@kafka1:9190' };

  test('name the variable that makes them a cluster, with the prefix of their image', () => {
    expect(settings(ZOOKEEPER).notes).toEqual([expect.stringMatching(/of its own.* KAFKA_CONTROLLER_QUORUM_VOTERS/)]);
    expect(settings({ KAFKA_CFG_ZOOKEEPER_CONNECT: 'z:1' }).notes[0]).toMatch(/ KAFKA_CFG_CONTROLLER_QUORUM_VOTERS/);
  });

  test('get their roles from it', () => {
    expect(settings({ ...cluster, KAFKA_BROKER_ID: '1' }).controllerListeners).toMatchObject([{ port: 9190 }]);
    expect(settings({ ...cluster, KAFKA_BROKER_ID: '2' }).config.get('process.roles')).toEqual(['broker']);
  });

  test('get a controller listener with the security of the listener between brokers', () => {
    const jaas = 'org.apache.kafka.common.security.plain.PlainLoginModule required user_a="b";';
    const secured = settings({
      ...cluster,
      KAFKA_LISTENERS: 'INSIDE://:9092',
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'INSIDE:SASL_PLAINTEXT',
      KAFKA_INTER_BROKER_LISTENER_NAME: 'INSIDE',
      KAFKA_SASL_MECHANISM_INTER_BROKER_PROTOCOL: 'PLAIN',
      KAFKA_LISTENER_NAME_INSIDE_PLAIN_SASL_JAAS_CONFIG: jaas,
    });
    expect(configsOf(secured)).toMatchObject({
      'listener.security.protocol.map': 'INSIDE:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT',
      'listener.name.controller.plain.sasl.jaas.config': jaas,
      'sasl.mechanism.controller.protocol': 'PLAIN',
    });
  });
});

describe("Bitnami's variables", () => {
  const sasl = {
    KAFKA_CFG_LISTENERS: 'PLAINTEXT://:9092,SASL_SSL://:9093',
    KAFKA_CFG_SASL_ENABLED_MECHANISMS: 'PLAIN',
  };
  const JAAS = 'listener.name.sasl_ssl.plain.sasl.jaas.config';

  test('give users, also from files', () => {
    const variables = { ...sasl, KAFKA_CLIENT_USERS: 'a;b', KAFKA_CLIENT_PASSWORDS_FILE: '/run/secrets/p' };
    expect(configsOf(settings(variables, { '/run/secrets/p': 'x"1,y' }))[JAAS]).toMatch(
      / required user_a="x\\"1" user_b="y";$/,
    );
  });

  test('warn of the default password, which a listener with its own JAAS config does not get', () => {
    expect(settings(sasl).notes).toEqual([expect.stringMatching(/^KAFKA_CLIENT_PASSWORDS is not set/)]);
    const own = settings({ ...sasl, KAFKA_CFG_LISTENER_NAME_SASL_SSL_PLAIN_SASL_JAAS_CONFIG: 'own' });
    expect([configsOf(own)[JAAS], own.notes]).toEqual(['own', []]);
  });

  test('use the mounted certificates, and require those of clients', () => {
    const certs = '/opt/bitnami/kafka/config/certs';
    const files = {
      [`${certs}/kafka.keystore.pem`]: 'chain',
      [`${certs}/kafka.keystore.key`]: 'key',
      [`${certs}/kafka.truststore.pem`]: '',
    };
    expect(configsOf(settings({ ...sasl, KAFKA_TLS_TYPE: 'pem' }, files))).toMatchObject({
      'ssl.keystore.certificate.chain': 'chain',
      'ssl.keystore.key': 'key',
      'ssl.truststore.location': `${certs}/kafka.truststore.pem`,
      'ssl.client.auth': 'required',
    });
  });

  test('give the voters of a dynamic quorum', () => {
    const { voter } = settings({
      KAFKA_NODE_ID_COMMAND: 'x',
      KAFKA_CFG_PROCESS_ROLES: 'controller',
      KAFKA_CFG_LISTENERS: 'CONTROLLER://:9093',
      KAFKA_CFG_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS: 'a:9093,b:9093',
      KAFKA_INITIAL_CONTROLLERS: '7@b:9093:bcdefghijklmnopqrstuvw,0@a:9093:cdefghijklmnopqrstuvwx',
    });
    expect(voter).toMatchObject({ controller: { id: 0, host: 'a', port: 9093 }, isIdle: true });
  });
});

test.each<[Variables, RegExp]>([
  [{ KAFKA_ADVERTISED_PORT: 'x' }, /KAFKA_ADVERTISED_PORT is x, which is not a port/],
  [{ KAFKA_CREATE_TOPICS: 'orders:many' }, /KAFKA_CREATE_TOPICS has 'orders:many'/],
  [
    { KAFKA_CFG_LISTENERS: 'SASL_PLAINTEXT://:1', KAFKA_CLIENT_USERS: 'a,b', KAFKA_CLIENT_PASSWORDS: 'c' },
    /one password for each/,
  ],
  [{ KAFKA_CONTROLLER_QUORUM_VOTERS: '1@a:1,1@b:1' }, /names node 1 twice/],
  [
    { KAFKA_CONTROLLER_QUORUM_VOTERS: '2@a:1,3@b:1', KAFKA_PROCESS_ROLES: 'broker,controller' },
    /does not name this node, 1/,
  ],
  [
    { KAFKA_CONTROLLER_QUORUM_VOTERS: '1@a:1,3@b:1', KAFKA_PROCESS_ROLES: 'broker,controller' },
    /listeners needs CONTROLLER:\/\/:1/,
  ],
])('%j is refused', (variables, why) => {
  expect(() => settings(variables)).toThrow(why);
});

test('a voter warns if its controller listener has another port than its entry', () => {
  const { notes } = settings({
    KAFKA_CONTROLLER_QUORUM_VOTERS: '1@a:9093,2@b:9093',
    KAFKA_LISTENERS: 'PLAINTEXT://:9092,CONTROLLER://:9094',
  });
  expect(notes.join()).toMatch(/has the port 9093 for this node, but its controller listener has 9094/);
});

test('--secure is refused with several voters', () => {
  const variables = { KAFKA_CONTROLLER_QUORUM_VOTERS: '1@a:1,2@b:1' };
  expect(() => settings(variables, {}, true, { secure: true })).toThrow(/--secure .* controller.quorum.voters/);
});

test('a controller does not start alone if it is to join a quorum on another machine', async () => {
  const check = (address: string): Promise<void> => {
    const start = image({ KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS: address });
    return start.check(new MemoryFileSystem(), start.readSettings(new Map()));
  };
  await expect(check('127.0.0.1:9093')).resolves.toBeUndefined();
  await expect(check('192.0.2.1:9093')).rejects.toThrow(/KAFKA_CONTROLLER_QUORUM_VOTERS must name all controllers/);
});

test('a variable without effect is named in a warning, unless it is harmless', () => {
  const names =
    'KAFKA_HEAP_OPTS KAFKA_ENABLE_KRAFT KAFKA_NUM_PARTITIONS KAFKA_CREATE_TOPICS KAFKA_JMX_PORT KAFKA_REST_LISTENERS CUSTOM_INIT_SCRIPT';
  const variables = Object.fromEntries(names.split(' ').map((name) => [name, '1']));
  expect(variableNotes(variables, containerWith(), true)).toEqual([
    expect.stringMatching(/no JMX.*: KAFKA_JMX_PORT$/),
    'these variables have no effect: CUSTOM_INIT_SCRIPT, KAFKA_REST_LISTENERS',
  ]);
  expect(variableNotes(variables, containerWith(), false)).toContain(
    'these variables have no effect with --brokers: KAFKA_CREATE_TOPICS',
  );
});

test.each(SAVED_FORMS)('a mounted server.properties in %s applies below the variables', (_, saved) => {
  const { config } = settings({ KAFKA_NODE_ID: '5' }, {}, fileWith(saved('node.id=4\nnum.partitions=6\n')));
  expect([config.get('node.id'), config.get('num.partitions')]).toEqual([5, 6]);
});

test.each([
  ['/data', 'empty', '/mnt/k', '/mnt/k', /^$/],
  ['/data', 'used', '/mnt/k', '/data', /mnt.k would hide/],
  ['/data', 'used', '/data', '/data', /^$/],
  ['/data', 'empty', '/mnt/k,/tmp/k', '/data', /tmp.k may be deleted/],
  ['/tmp/kafka-logs', 'empty', '/data', '/tmp/kafka-logs', /data may be deleted/],
  ['/data', undefined, '/mnt/k', '/data', /^$/],
])(
  'with the default %s (%s), flags that name %s give %s',
  (KAFKA_LOG_DIRS, IMAGE_DEFAULT_FOLDER, named, folder, warning) => {
    for (const flags of [{ properties: fileWith(`log.dirs=${named}`) }, { config: new Map([['log.dir', named]]) }]) {
      let log = '';
      const variables = withNamedFolder(
        { mode: 'server', metrics: true, schemaRegistry: true, logLevel: 'info', ...flags },
        { KAFKA_LOG_DIRS, IMAGE_DEFAULT_FOLDER },
        containerWith({ mounts: '/data /mnt' }),
        { debug() {}, info() {}, warn: (text) => void (log += text), error() {} },
      );
      expect(settings(variables, {}, true, flags).config.get('log.dirs')).toEqual([folder]);
      expect(log).toMatch(warning);
    }
  },
);

describe('a warning names', () => {
  const notes = (...args: Parameters<typeof image>): string => settings(...args).notes.join('\n');

  test('a data folder that is on no volume', () => {
    const file = fileWith('log.dirs=/database/kafka\n');
    expect(notes({}, { mounts: '/data' }, file)).toMatch(
      /\/database\/kafka, so the volume \/data is not used, and .* deleted/,
    );
    expect(notes({}, { mounts: '/data /database' }, file)).toBe('');
    expect(notes({}, { mounts: '/data' }, file, { memory: true })).toBe('');
    expect(notes({ KAFKA_LOG_DIRS: '/data/kafka' }, { mounts: '/data' }, file)).toBe('');
  });

  test('data in /data that another folder hides', () => {
    const files = { mounts: '/data /other', '/data/meta.properties': '' };
    expect(notes({ KAFKA_LOG_DIRS: '/other' }, files)).toMatch(/although it has the data of a broker/);
  });

  test.each<[Variables, string]>([
    [{ KAFKA_LOG_DIRS: '/data/a,/b' }, '/data'],
    [{ KAFKA_LOG_DIRS: '/data', KAFKA_METADATA_LOG_DIR: '/b' }, '/data'],
    [{ KAFKA_LOG_DIRS: '/b' }, '/other'],
  ])('the one folder of %j that is not on %s', (variables, mounts) => {
    expect(notes(variables, { mounts })).toMatch(/^no volume holds \/b, and .*$/);
  });

  test.each(['/data/data', '/data/kafka/data', '/kafka/kafka-logs-kafka-1'])('unused data in %s', (folder) => {
    const files = { mounts: '/data /kafka', '/data/meta.properties': '', [`${folder}/meta.properties`]: '' };
    expect(settings({ KAFKA_LOG_DIRS: '/data' }, files).notes).toEqual([
      expect.stringContaining(`${folder} is not used, although`),
    ]);
  });

  test.each(['/tmp', '/kafka/kafka-logs-k', '/var/lib/kafka'])('the unused volume %s', (volume) => {
    const files = { mounts: `/data ${volume}` };
    expect(notes({ KAFKA_LOG_DIRS: '/data', IMAGE_DEFAULT_FOLDER: 'used' }, files)).toContain(`${volume} is not used`);
    expect(notes({ KAFKA_LOG_DIRS: '/data' }, files)).toBe('');
  });

  test('the unused data of a cluster as one folder', () => {
    const files = { mounts: '/data /k', '/data/controller/meta.properties': '', '/data/broker1/meta.properties': '' };
    expect(notes({ KAFKA_LOG_DIRS: '/k' }, files)).toMatch(/^the data is in \/k, so \/data is not used.*$/);
  });

  test('a server.properties that is not read', () => {
    expect(notes({}, { '/etc/kafka/docker/server.properties': '' })).toMatch(/docker.server.properties is not read/);
  });

  test('a listener for clients on localhost', () => {
    const variables = (KAFKA_INTER_BROKER_LISTENER_NAME: string): Variables => ({
      KAFKA_LISTENERS: 'IN://:29092,OUT://localhost:9092',
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'IN:PLAINTEXT,OUT:PLAINTEXT',
      KAFKA_INTER_BROKER_LISTENER_NAME,
    });
    expect(notes(variables('IN'))).toMatch(/listener OUT listens on localhost, .* write OUT:\/\/:9092/);
    expect(notes(variables('OUT'))).toBe('');
  });

  test('a controller listener on another port than the voters name', () => {
    const variables = (port: number): Variables => ({
      KAFKA_PROCESS_ROLES: 'broker,controller',
      KAFKA_CONTROLLER_QUORUM_VOTERS: '1@a:9093,2@b:9093',
      KAFKA_LISTENERS: `PLAINTEXT://:9092,CONTROLLER://:${port}`,
    });
    expect(notes(variables(19093))).toMatch(/on port 9093, but listener CONTROLLER has port 19093/);
    expect(notes(variables(9093))).not.toMatch(/has port/);
  });

  test('the voters and the mounted file that --brokers does not use', async () => {
    const args = ['start', '--brokers', '1', '--memory', '-p', '0', '--no-metrics', '--no-schema-registry'];
    const run = ottla([...args, `--image=${fileWith('')}`], {
      env: { KAFKA_CONTROLLER_QUORUM_VOTERS: '1@localhost:9093' },
    });
    await printed(run, /Ottla is ready/);
    expect(run.output()).toMatch(/KAFKA_CONTROLLER_QUORUM_VOTERS has no effect with --brokers/);
    expect(run.output()).toMatch(/has no effect with --brokers, unless --properties names it/);
  });
});

test('a broker for ZooKeeper whose offsets need other brokers is refused with the variable for voters', async () => {
  const start = image({ ...ZOOKEEPER, KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: '3' });
  await expect(start.check(new MemoryFileSystem(), start.readSettings(new Map()))).rejects.toThrow(
    /factor is 3, but .* the same KAFKA_CONTROLLER_QUORUM_VOTERS/,
  );
});

test('the written properties have any value unchanged', async () => {
  const path = fileWith('');
  await fc.assert(
    fc.property(fc.string({ unit: 'binary' }), (text) => {
      image({ KAFKA_BROKER_RACK: ` ${text}\\` }).writeProperties(path);
      expect(readPropertiesFile(diskFileSystem.readFile(path))?.properties.get('broker.rack')).toBe(` ${text}\\`);
    }),
    { numRuns: 20 },
  );
});

describe('KAFKA_CREATE_TOPICS', () => {
  test('may have another separator', () => {
    const variables = { KAFKA_CREATE_TOPICS: 'a:2:1:compact,delete\n b\n', KAFKA_CREATE_TOPICS_SEPARATOR: "$'\\n'" };
    expect(topicsToCreate(variables)).toEqual([
      { name: 'a', partitions: 2, replicationFactor: 1, configs: { 'cleanup.policy': 'compact,delete' } },
      { name: 'b', partitions: -1, replicationFactor: -1, configs: {} },
    ]);
  });

  test('says what it waits for in a cluster', async () => {
    const env = { KAFKA_CREATE_TOPICS: 'a:1:3', KAFKA_CONTROLLER_QUORUM_VOTERS: '1@localhost:0' };
    const run = ottla(['start', '--image', '--memory', '-p', '0', '--no-metrics', '--no-schema-registry'], { env });
    await printed(run, /(INVALID_REPLICATION_FACTOR[^]*){3}/);
    expect(run.output().match(/the topic a of KAFKA_CREATE_TOPICS waits up to 60 s for more brokers/g)).toHaveLength(1);
  });

  test('creates topics before the broker is ready, and names those that it cannot create', async () => {
    const env = { KAFKA_CREATE_TOPICS: 'prices:2:1:compact,large:1:3' };
    const run = ottla(['start', '--image', '--memory', '-p', '0', '--no-metrics', '--no-schema-registry'], { env });
    const { out } = await script(`topics --bootstrap-server localhost:${await ready(run)} --describe`);
    expect(out).toMatch(/Topic: prices.*PartitionCount: 2.*cleanup.policy=compact/);
    expect(run.output()).toMatch(/the topic large of KAFKA_CREATE_TOPICS was not created/);
  });
});
