import { describe, expect, test } from '@jest/globals';
import { readEnvironment } from './environment.ts';

const properties = (environment: Record<string, string | undefined>): Record<string, string> =>
  Object.fromEntries(readEnvironment(environment).properties);

describe('environment variables', () => {
  test("set configs as in Apache Kafka's container image", () => {
    const environment = {
      KAFKA_LOG_RETENTION_MS: '1000',
      KAFKA_LISTENER_NAME_MY__LISTENER_SSL_KEYSTORE_TYPE: 'PEM',
      KAFKA_NODE_ID: '1',
      PATH: '/bin',
      KAFKA_NUM_PARTITIONS: undefined,
    };
    expect(properties(environment)).toEqual({
      'log.retention.ms': '1000',
      'listener.name.my_listener.ssl.keystore.type': 'PEM',
      'node.id': '1',
    });
  });

  test('may continue the lines of a JAAS config with a backslash', () => {
    const environment = { KAFKA_SASL_JAAS_CONFIG: 'Module required \\\n  a="x\\y" \\ b="z";' };
    expect(properties(environment)).toEqual({ 'sasl.jaas.config': 'Module required  a="x\\y"  b="z";' });
  });

  test("set configs as in Bitnami's image, with precedence over the others", () => {
    const environment = { KAFKA_CFG_NUM_PARTITIONS: '3', KAFKA_NUM_PARTITIONS: '2', KAFKA_BROKER_ID: '7' };
    expect(properties(environment)).toEqual({ 'num.partitions': '3', 'broker.id': '7' });
  });

  test('set configs of the authorizer and of config providers', () => {
    const environment = {
      KAFKA_SUPER_USERS: 'User:broker;User:admin',
      KAFKA_CFG_ALLOW_EVERYONE_IF_NO_ACL_FOUND: 'true',
      KAFKA_CONFIG_PROVIDERS: 'env',
      KAFKA_CONFIG_PROVIDERS_ENV_CLASS: 'a.B',
      KAFKA_CONFIG_PROVIDERS_ENV_PARAM_ALLOWLIST_PATTERN: '',
    };
    expect(readEnvironment(environment).notes).toEqual([]);
    expect(properties(environment)).toEqual({
      'super.users': 'User:broker;User:admin',
      'allow.everyone.if.no.acl.found': 'true',
      'config.providers': 'env',
      'config.providers.env.class': 'a.B',
    });
  });

  test('that are empty are ignored for configs that need a value', () => {
    const environment = { KAFKA_NUM_PARTITIONS: '', KAFKA_LISTENERS: ' ', KAFKA_METRIC_REPORTERS: '' };
    expect(properties(environment)).toEqual({ 'metric.reporters': '' });
  });

  test.each(['CLUSTER_ID', 'KAFKA_CLUSTER_ID', 'KAFKA_KRAFT_CLUSTER_ID'])('%s sets the cluster id', (name) => {
    expect(readEnvironment({ [name]: '4L6g3nShT-eMCtK--X86sw' }).clusterId).toBe('4L6g3nShT-eMCtK--X86sw');
    expect(readEnvironment({ [name]: '' }).clusterId).toBeUndefined();
  });

  test.each([
    ['KAFKA_NUM_PARTITION', 'KAFKA_NUM_PARTITION sets no broker config; did you mean KAFKA_NUM_PARTITIONS?'],
    ['KAFKA_ADVERTISED_LISTENER', /did you mean KAFKA_ADVERTISED_LISTENERS/],
    ['KAFKA_CFG_LOG_DIR_S', /did you mean KAFKA_CFG_LOG_DIRS/],
    [
      'KAFKA_CFG_MAX_REQUEST_SIZE',
      'KAFKA_CFG_MAX_REQUEST_SIZE sets no broker config: there is none called max.request.size',
    ],
    ['KAFKA_ZOOKEEPER_PROTOCOL', /KAFKA_ZOOKEEPER_PROTOCOL is not needed: .* no ZooKeeper/],
  ])('%s causes a warning', (name, sentence) => {
    const { properties, notes } = readEnvironment({ [name]: '3' });
    expect([...properties]).toEqual([]);
    expect(notes).toEqual([typeof sentence === 'string' ? sentence : expect.stringMatching(sentence)]);
  });

  test("of the images' start scripts and of other programs cause no warning", () => {
    const names = [
      'KAFKA_HEAP_OPTS KAFKA_OPTS KAFKA_JMX_PORT KAFKA_JMX_HOSTNAME KAFKA_JVM_PERFORMANCE_OPTS KAFKA_VERSION KAFKA_HOME',
      'KAFKA_LOG4J_ROOT_LOGLEVEL KAFKA_LOG4J_LOGGERS KAFKA_TOOLS_LOG4J_LOGLEVEL KAFKA_ENABLE_KRAFT KAFKA_CLIENT_USERS',
      'KAFKA_SSL_KEYSTORE_FILENAME KAFKA_SSL_KEY_CREDENTIALS KAFKA_CONFLUENT_LICENSE_TOPIC_REPLICATION_FACTOR',
      'KAFKA_BROKERS KAFKA_BOOTSTRAP_SERVERS KAFKA_TOPIC KAFKA_GROUP_ID KAFKA_URL KAFKA_CLUSTERS_0_NAME KAFKA_PORT',
    ].flatMap((line) => line.split(' '));
    const environment = Object.fromEntries(names.map((name) => [name, 'x']));
    expect(readEnvironment(environment)).toEqual({ properties: new Map(), clusterId: undefined, notes: [] });
  });
});
