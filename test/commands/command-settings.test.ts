/** The settings that `ottla start` derives from properties files, environment variables and flags. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import type { StartOptions } from '../../src/settings/index.ts';
import { readStartSettings } from '../../src/settings/start-settings.ts';

const settings = (options: Partial<StartOptions & { mode: 'server' }>, environment: Record<string, string> = {}) =>
  readStartSettings({ mode: 'server', metrics: true, schemaRegistry: true, ...options }, environment);

/** The listeners, each with its advertised address. */
const listening = (
  options: Partial<StartOptions & { mode: 'server' }>,
  environment: Record<string, string> = {},
): string[] =>
  settings(options, environment).listeners.map(
    ({ name, host, port, advertised }) => `${name} ${host}:${port} ${advertised?.host}:${advertised?.port}`,
  );

describe('environment variables for a single node in a compose file', () => {
  test('of apache/kafka, which maps PLAINTEXT_HOST by default', () => {
    const environment = {
      KAFKA_NODE_ID: '1',
      KAFKA_PROCESS_ROLES: 'broker,controller',
      KAFKA_LISTENERS: 'PLAINTEXT://:19092,CONTROLLER://:29093,PLAINTEXT_HOST://:9092',
      KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://broker:19092,PLAINTEXT_HOST://localhost:9092',
      KAFKA_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
      KAFKA_CONTROLLER_QUORUM_VOTERS: '1@broker:29093',
      KAFKA_INTER_BROKER_LISTENER_NAME: 'PLAINTEXT',
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: '1',
      KAFKA_LOG_DIRS: '/tmp/kraft-combined-logs',
      CLUSTER_ID: '4L6g3nShT-eMCtK--X86sw',
    };
    expect(listening({}, environment)).toEqual([
      'PLAINTEXT :19092 broker:19092',
      'PLAINTEXT_HOST :9092 localhost:9092',
    ]);
    const { notes, clusterId, config } = settings({}, environment);
    expect([notes, clusterId]).toEqual([[], '4L6g3nShT-eMCtK--X86sw']);
    expect(config.get('log.dirs')).toEqual(['/tmp/kraft-combined-logs']);
  });

  test('of bitnami/kafka', () => {
    const environment = {
      ALLOW_PLAINTEXT_LISTENER: 'yes',
      KAFKA_ENABLE_KRAFT: 'yes',
      KAFKA_KRAFT_CLUSTER_ID: 'ehB92ChxEe2iYQAAAkKsEg',
      KAFKA_CFG_NODE_ID: '0',
      KAFKA_CFG_PROCESS_ROLES: 'controller,broker',
      KAFKA_CFG_LISTENERS: 'PLAINTEXT://:9092,CONTROLLER://:9093,EXTERNAL://:9094',
      KAFKA_CFG_ADVERTISED_LISTENERS: 'PLAINTEXT://kafka:9092,EXTERNAL://localhost:9094',
      KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP: 'CONTROLLER:PLAINTEXT,EXTERNAL:PLAINTEXT,PLAINTEXT:PLAINTEXT',
      KAFKA_CFG_CONTROLLER_QUORUM_VOTERS: '0@kafka:9093',
      KAFKA_CFG_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
      KAFKA_CFG_AUTO_CREATE_TOPICS_ENABLE: 'false',
    };
    expect(listening({}, environment)).toEqual(['PLAINTEXT :9092 kafka:9092', 'EXTERNAL :9094 localhost:9094']);
    const { notes, clusterId, config } = settings({}, environment);
    expect([notes, clusterId]).toEqual([[], 'ehB92ChxEe2iYQAAAkKsEg']);
    expect([config.get('node.id'), config.get('auto.create.topics.enable')]).toEqual([0, false]);
  });

  test('of confluentinc/cp-kafka with ZooKeeper: the listeners are derived from advertised.listeners', () => {
    const environment = {
      KAFKA_BROKER_ID: '7',
      KAFKA_ZOOKEEPER_CONNECT: 'zookeeper:2181',
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'PLAINTEXT:PLAINTEXT,PLAINTEXT_HOST:PLAINTEXT',
      KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://broker:29092,PLAINTEXT_HOST://localhost:9092',
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: '1',
      KAFKA_JMX_PORT: '9101',
      KAFKA_JMX_HOSTNAME: 'localhost',
      KAFKA_CONFLUENT_BALANCER_TOPIC_REPLICATION_FACTOR: '1',
      KAFKA_HEAP_OPTS: '-Xmx512m',
    };
    expect(listening({}, environment)).toEqual([
      'PLAINTEXT :29092 broker:29092',
      'PLAINTEXT_HOST localhost:9092 localhost:9092',
    ]);
    const { notes, config } = settings({}, environment);
    expect(notes).toEqual([expect.stringMatching(/^KAFKA_ZOOKEEPER_CONNECT is not needed/)]);
    expect(config.get('node.id')).toBe(7);
  });

  test('that set only advertised.listeners do not change the port', () => {
    expect(listening({}, { KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://localhost:19092' })).toEqual([
      'PLAINTEXT localhost:9092 localhost:19092',
    ]);
  });
});

test('metrics are only available on this machine, unless --metrics-port or a config sets their address', () => {
  const metrics = (options: Partial<StartOptions & { mode: 'server' }>, environment: Record<string, string> = {}) =>
    settings(options, environment).metrics.listener;
  const local = { host: 'localhost', hasTls: false, hasUsers: false };
  expect(metrics({})).toEqual({ ...local, port: 9404 });
  expect(metrics({ metricsPort: 0 })).toEqual({ ...local, port: 0 });
  expect(metrics({ metricsPort: 0 }, { KAFKA_LISTENERS: 'PLAINTEXT://:9092' })).toEqual({
    ...local,
    host: '',
    port: 0,
  });
  expect(metrics({ metricsPort: 7, host: '::1' })).toEqual({ ...local, host: '::1', port: 7 });
  const others = { OTTLA_METRICS_LISTENER: ':9404', OTTLA_METRICS_AUTHENTICATION: 'required' };
  expect(metrics({}, others)).toEqual({ host: '', port: 9404, hasTls: false, hasUsers: true });
  expect(metrics({ metricsPort: 7 }, others)).toMatchObject({ host: '', port: 7 });
  expect(metrics({ metricsPort: 7 }, { OTTLA_METRICS_LISTENER: '' })).toMatchObject({ ...local, port: 7 });
  expect(metrics({}, { OTTLA_METRICS_LISTENER: 'https://[::1]:1' })).toMatchObject({ host: '::1', hasTls: true });
});

describe('the schema registry', () => {
  const registry = (options: Partial<StartOptions & { mode: 'server' }>, environment: Record<string, string> = {}) =>
    settings(options, environment).schemaRegistry;

  test('listens on port 8081 of this machine, and is optional there', () => {
    expect(registry({})).toMatchObject({ host: 'localhost', port: 8081, isOptional: true });
    expect(registry({ host: '::1' })).toMatchObject({ host: 'localhost', port: 8081, isOptional: true });
  });

  test("has the TLS settings and users of the broker's first secured listener", () => {
    const withListeners = (listeners: string) => registry({ config: new Map([['listeners', listeners]]) });
    expect(registry({})).toMatchObject({ hasTls: false, hasUsers: false });
    expect(withListeners('PLAINTEXT://:1,SASL_SSL://:2,SSL://:3')).toMatchObject({ hasTls: true, hasUsers: true });
    expect(withListeners('SSL://:1,PLAINTEXT://:2')).toMatchObject({ hasTls: true, hasUsers: false });
    expect(withListeners('SASL_PLAINTEXT://:1,PLAINTEXT://:2')).toMatchObject({ hasTls: false, hasUsers: true });
  });

  test('is not optional if a flag, a config or the environment sets its address', () => {
    expect(registry({ schemaRegistryPort: 0, host: '::1' })).toMatchObject({
      host: 'localhost',
      port: 0,
      isOptional: false,
    });
    const config = new Map([['ottla.schema.registry.listener', '10.0.0.5:8081']]);
    expect(registry({ config })).toMatchObject({ host: '10.0.0.5', port: 8081, isOptional: false });
    const environment = { OTTLA_SCHEMA_REGISTRY_LISTENER: ':8081' };
    expect(registry({}, environment)).toMatchObject({ host: '', port: 8081, isOptional: false });
  });

  test('can be disabled', () => {
    expect(registry({ schemaRegistry: false })).toBeUndefined();
    expect(registry({}, { OTTLA_SCHEMA_REGISTRY_LISTENER: '' })).toBeUndefined();
  });

  test('with an invalid or contradictory address is refused', () => {
    expect(() => registry({}, { OTTLA_SCHEMA_REGISTRY_LISTENER: '8081' })).toThrow(/is 8081: it must be host:port/);
    expect(() => registry({ schemaRegistry: false, schemaRegistryPort: 1 })).toThrow(/contradict each other/);
  });
});

test('ottla.as and ottla.strict can be set by environment variables, configs and flags, in rising order of precedence', () => {
  const releaseConfigs = (
    options: Partial<StartOptions & { mode: 'server' }>,
    environment: Record<string, string> = {},
  ) => {
    const [properties = new Map<string, string>()] = settings(options, environment).config.layers.map(
      (layer) => layer.properties,
    );
    return [properties.get('ottla.as'), properties.get('ottla.strict')];
  };
  const environment = { OTTLA_AS: '2.8', OTTLA_STRICT: 'true' };
  expect(releaseConfigs({}, environment)).toEqual(['2.8', 'true']);
  expect(releaseConfigs({ config: new Map([['ottla.as', '3.0']]) }, environment)).toEqual(['3.0', 'true']);
  expect(releaseConfigs({ as: '3.9', strict: true }, { OTTLA_AS: '2.8' })).toEqual(['3.9', 'true']);
  expect(() => releaseConfigs({ as: '5' })).toThrow('ottla.as is 5: it must be one of 2.8');
  expect(() => releaseConfigs({}, { OTTLA_STRICT: 'yes' })).toThrow('must be true or false');
});

describe('a properties file', () => {
  let folder: string;
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'ottla-settings-'));
  });
  afterEach(() => rmSync(folder, { recursive: true, force: true }));

  function saved(content: string | Buffer): string {
    const path = join(folder, 'server.properties');
    writeFileSync(path, content);
    return path;
  }

  test('with --host and --port: the first client listener and its advertised address change', () => {
    const properties = saved(
      'listeners=CONTROLLER://:9093,PLAINTEXT://10.0.0.5:9092\nadvertised.listeners=PLAINTEXT://kafka.example:9092\n',
    );
    expect(listening({ properties })).toEqual(['PLAINTEXT 10.0.0.5:9092 kafka.example:9092']);
    expect(listening({ properties, port: 7 })).toEqual(['PLAINTEXT 10.0.0.5:7 kafka.example:7']);
    expect(listening({ properties, host: '0.0.0.0' })).toEqual(['PLAINTEXT :9092 kafka.example:9092']);
    const config = new Map([['advertised.listeners', 'PLAINTEXT://a:9092']]);
    expect(listening({ properties, port: 7, config })).toEqual(['PLAINTEXT 10.0.0.5:7 a:9092']);
  });

  test('with only broker.id sets node.id', () => {
    expect(settings({ properties: saved('broker.id=5') }).config.get('node.id')).toBe(5);
    expect(settings({ properties: saved('node.id=5') }, { KAFKA_BROKER_ID: '6' }).config.get('node.id')).toBe(6);
  });

  test('in UTF-16 is read', () => {
    const properties = saved(Buffer.from('\ufeffnum.partitions=3\r\n', 'utf16le'));
    expect(settings({ properties }).config.get('num.partitions')).toBe(3);
  });

  test('that is not text is refused with advice', () => {
    const properties = saved(Buffer.from([0x50, 0x4b, 3, 4, 0, 0, 0, 0]));
    expect(() => settings({ properties })).toThrow(/server.properties is not a text file: save it as UTF-8/);
  });

  test('with a non-ASCII letter in log.dirs causes a warning with the line, and uses the directory that Apache Kafka created', () => {
    const properties = saved(`# folders\nlog.dirs=${folder}/donn\u00e9es\n`);
    const utf8 = join(folder, 'donn\u00e9es');
    const latin1 = join(folder, 'donn\u00c3\u00a9es');
    const before = settings({ properties });
    expect(before.config.get('log.dirs')).toEqual([utf8]);
    expect(before.notes).toEqual([expect.stringMatching(/server.properties, line 2: log.dirs .* read as UTF-8/)]);
    mkdirSync(latin1);
    const after = settings({ properties });
    expect(after.config.get('log.dirs')).toEqual([latin1]);
    expect(after.notes).toEqual([expect.stringMatching(/line 2: log.dirs .* as Latin-1, since that folder exists/)]);
    mkdirSync(utf8);
    expect(settings({ properties }).config.get('log.dirs')).toEqual([utf8]);
  });
});

test('configs for SASL between the nodes of a cluster cause no warning', () => {
  const config = new Map([
    ['process.roles', 'broker'],
    ['node.id', '2'],
    ['controller.quorum.bootstrap.servers', 'controller:9093'],
    ['listeners', 'SASL_PLAINTEXT://:9092'],
    ['security.inter.broker.protocol', 'SASL_PLAINTEXT'],
    ['sasl.mechanism.inter.broker.protocol', 'PLAIN'],
    ['sasl.mechanism.controller.protocol', 'SCRAM-SHA-512'],
  ]);
  expect(settings({ config }).notes).toEqual([]);
});

test('a config prefix with a listener name in upper case causes a warning', () => {
  const config = new Map([
    ['listener.name.PLAINTEXT.max.connections', '1'],
    ['listener.name.plaintext.max.connections', '2'],
  ]);
  expect(settings({ config }).notes).toEqual([
    expect.stringMatching(/^listener.name.PLAINTEXT.max.connections has no effect.*lower case$/),
  ]);
});

describe('a controller that listens on all interfaces is advertised', () => {
  const advertised = (config: Record<string, string>) => {
    const given = { 'process.roles': 'controller', listeners: 'CONTROLLER://0.0.0.0:9093', ...config };
    const { controllerListeners } = settings({ config: new Map(Object.entries(given)) });
    return controllerListeners.map(({ advertised }) => `${advertised?.host}:${advertised?.port}`);
  };

  test('at its address in controller.quorum.voters', () => {
    expect(advertised({ 'controller.quorum.voters': '1@controller-1:19093' })).toEqual(['controller-1:19093']);
    for (const listeners of ['CONTROLLER://:9093', 'CONTROLLER://[::]:9093'])
      expect(advertised({ listeners, 'controller.quorum.voters': '1@[::1]:9093' })).toEqual(['::1:9093']);
  });

  test('at the name of this machine without voters', () => {
    expect(advertised({})).toEqual(['localhost:9093']);
  });

  test('but an invalid node.id is refused', () => {
    expect(() => advertised({ 'node.id': 'one' })).toThrow(/^node.id/);
  });

  test('at the address in advertised.listeners, if it has one', () => {
    const both = { 'controller.quorum.voters': '1@a:9093', 'advertised.listeners': 'CONTROLLER://b:9093' };
    expect(advertised(both)).toEqual(['b:9093']);
  });
});

describe('variables of config providers', () => {
  const provider = (name: string): string => `org.apache.kafka.common.config.provider.${name}ConfigProvider`;
  let folder: string;
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'ottla-secrets-'));
    writeFileSync(join(folder, 'broker.properties'), 'retention = 7\nrack=rack-1\n');
    writeFileSync(join(folder, 'partitions'), '5');
  });
  afterEach(() => rmSync(folder, { recursive: true }));

  const withProviders = (given: Record<string, string>) =>
    settings({
      config: new Map([
        ['config.providers', 'file, directory,env,vault'],
        ['config.providers.file.class', provider('File')],
        ['config.providers.directory.class', provider('Directory')],
        ['config.providers.env.class', provider('EnvVar')],
        ['config.providers.vault.class', 'com.example.VaultConfigProvider'],
        ...Object.entries(given),
      ]),
    });

  test('are replaced by the values in files, folders and the environment', () => {
    const { config, notes } = withProviders({
      'log.retention.hours': `\${file:${folder}/broker.properties:retention}`,
      'broker.rack': `eu-\${file:${folder}/broker.properties:rack}-b`,
      'num.partitions': `\${directory:${folder}:partitions}`,
      'log.dirs': '${env:PATH}',
    });
    expect(config.get('log.retention.hours')).toBe(7);
    expect(config.get('broker.rack')).toBe('eu-rack-1-b');
    expect(config.get('num.partitions')).toBe(5);
    expect(config.get('log.dirs')).toEqual([process.env['PATH']]);
    expect(notes).toEqual([]);
  });

  test('are not replaced if their value or provider is missing; a missing value causes a warning', () => {
    const { config, notes } = withProviders({
      'broker.rack': `\${file:${folder}/broker.properties:other}\${other:x}`,
      'log.dirs': `\${directory:${folder}:partitions}`,
      'config.providers.directory.param.allowed.paths': `${folder}/public`,
    });
    expect(config.get('broker.rack')).toBe(`\${file:${folder}/broker.properties:other}\${other:x}`);
    expect(config.get('log.dirs')).toEqual([`\${directory:${folder}:partitions}`]);
    expect(notes).toEqual([
      expect.stringMatching(/^broker.rack: .*:other} has no value, and stays as it is$/),
      expect.stringMatching(/^log.dirs: .* has no value/),
    ]);
  });

  test('prevent the start if their file is missing, or their provider is a custom Java class', () => {
    expect(() => withProviders({ 'broker.rack': '${file:/missing/file:rack}' })).toThrow(
      'broker.rack: ${file:/missing/file:rack} cannot be read: ENOENT',
    );
    expect(() => withProviders({ 'broker.rack': '${vault:rack}' })).toThrow(/class=com.example.VaultConfigProvider/);
    const pattern = { 'config.providers.env.param.allowlist.pattern': '(' };
    expect(() => withProviders({ 'broker.rack': '${env:PATH}', ...pattern })).toThrow(
      /env:PATH} cannot be read: allowlist.pattern is not a regular expression/,
    );
  });
});

describe('the JAAS file in KAFKA_OPTS', () => {
  const before = process.env['KAFKA_OPTS'];
  let folder: string;
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'ottla-jaas-'));
    process.env['KAFKA_OPTS'] = `-Xmx1g -Djava.security.auth.login.config=${folder}/jaas.conf -Dother=1`;
  });
  afterEach(() => {
    if (before === undefined) delete process.env['KAFKA_OPTS'];
    else process.env['KAFKA_OPTS'] = before;
    rmSync(folder, { recursive: true });
  });

  const plain = 'org.apache.kafka.common.security.plain.PlainLoginModule';
  const scram = 'org.apache.kafka.common.security.scram.ScramLoginModule';
  const given = { listeners: 'PLAINTEXT://:1,INSIDE://:2,OUTSIDE://:3', 'inter.broker.listener.name': 'PLAINTEXT' };
  const protocols = 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,INSIDE:SASL_PLAINTEXT,OUTSIDE:SASL_PLAINTEXT';
  const read = (more: Record<string, string> = {}) =>
    settings({
      config: new Map(Object.entries({ ...given, 'listener.security.protocol.map': protocols, ...more })),
    });

  test('defines the users of listeners without their own JAAS config', () => {
    writeFileSync(
      join(folder, 'jaas.conf'),
      `// "Users" of all listeners
      KafkaServer {
        ${plain} required
          username="broker" /* between brokers */
          password="a;}//b"
          user_broker="a;}//b";
        ${scram} required;
      };
      outside.KafkaServer { ${plain} required user_alice='secret'; };
      Client { ${plain} required username="zookeeper"; };`,
    );
    const { config, notes } = read({ 'listener.name.inside.scram-sha-256.sasl.jaas.config': 'own' });
    const jaas = (listener: string, mechanism: string) =>
      config.ownOfListener(listener, `${mechanism}.sasl.jaas.config`)?.replace(/\s+/g, ' ');
    expect(notes).toEqual([]);
    expect(jaas('INSIDE', 'plain')).toBe(`${plain} required username="broker" password="a;}//b" user_broker="a;}//b";`);
    expect(jaas('INSIDE', 'scram-sha-256')).toBe('own');
    expect(jaas('INSIDE', 'scram-sha-512')).toBe(`${scram} required;`);
    expect(jaas('OUTSIDE', 'plain')).toBe(`${plain} required user_alice='secret';`);
    expect(jaas('OUTSIDE', 'scram-sha-512')).toBeUndefined();
  });

  test('gets its variables from the -D options, and never has the name of one as a password', () => {
    const withPassword = (password: string) => {
      writeFileSync(join(folder, 'jaas.conf'), `KafkaServer { ${plain} required user_alice="${password}"; };`);
      const { config, notes } = read();
      return [config.ownOfListener('inside', 'plain.sasl.jaas.config'), ...notes];
    };
    expect(withPassword('a${other}')).toEqual([`${plain} required user_alice="a1";`]);
    expect(withPassword('${unset}')).toEqual([undefined, expect.stringContaining('that no -D option sets')]);
  });

  test('that is missing causes a warning', () => {
    expect(read().notes).toEqual([expect.stringMatching(/jaas.conf, the JAAS file in KAFKA_OPTS, .*: ENOENT$/)]);
  });
});
