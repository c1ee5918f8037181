import { describe, expect, test } from '@jest/globals';
import { silentLogger } from '../../base/index.ts';
import { readStartPlan } from '../plan/start-plan.ts';
import { readyEvent } from './ready-event.ts';
import { readyMessage } from './ready-message.ts';

/** The message for these configs and open ports. */
async function lines(
  configs: Readonly<Record<string, string>>,
  ports: Readonly<Record<string, number>>,
): Promise<string[]> {
  const config = new Map(Object.entries(configs));
  const metrics = config.has('ottla.metrics.listener');
  const schemaRegistry = config.has('ottla.schema.registry.listener');
  const plan = await readStartPlan(
    { mode: 'server', config, metrics, schemaRegistry, memory: true },
    { logger: silentLogger, variables: {} },
  );
  const openPorts = new Map(Object.entries(ports));
  const addresses = plan.settings.listeners.flatMap(({ name: listener, advertised }) =>
    advertised === undefined
      ? []
      : [{ listener, host: advertised.host, port: advertised.port || (openPorts.get(listener) ?? 0) }],
  );
  const single = {
    addresses,
    openPorts,
    metricsPort: metrics ? 9404 : undefined,
  };
  const event = await readyEvent(
    plan,
    {
      single,
      brokers: [single],
      request: () => Promise.reject(new Error()),
      registryPort: schemaRegistry ? 8081 : undefined,
    },
    {},
    250.4,
  );
  const message = readyMessage(event);
  expect(message.endsWith('\n')).toBe(true);
  return message.trimEnd().split('\n');
}

const OPEN_TO_OTHERS = 'Other machines can connect without signing in; --host localhost keeps them out';

describe('the ready message', () => {
  test('of one of several voters says that new topics will have one replica', async () => {
    const configs = {
      listeners: 'PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093',
      'controller.quorum.voters': '1@localhost:9093,2@localhost:9094,3@localhost:9095',
      'node.id': '1',
      'process.roles': 'broker,controller',
    };
    const ports = { PLAINTEXT: 9092 };
    expect((await lines(configs, ports)).join()).toContain('New topics will have one replica');
    expect((await lines({ ...configs, 'default.replication.factor': '3' }, ports)).join()).not.toContain('replica');
  });

  test('contains the open port, and a warning if other machines can connect', async () => {
    expect(await lines({ listeners: 'PLAINTEXT://:0' }, { PLAINTEXT: 41000 })).toEqual([
      'Ottla is ready on localhost:41000, data in memory (250 ms)',
      OPEN_TO_OTHERS,
    ]);
    expect(await lines({ listeners: 'PLAINTEXT://localhost:9092' }, { PLAINTEXT: 9092 })).toEqual([
      'Ottla is ready on localhost:9092, data in memory (250 ms)',
    ]);
  });

  test.each([
    ['none', true],
    ['requested', true],
    ['required', false],
  ])('with TLS and ssl.client.auth=%s, clients can connect without signing in: %s', async (clientAuth, isOpen) => {
    const protocol = { listeners: 'SSL://:0', 'security.inter.broker.protocol': 'SSL' };
    const configs = { ...protocol, 'ssl.client.auth': clientAuth };
    expect((await lines(configs, { SSL: 41000 })).includes(OPEN_TO_OTHERS)).toBe(isOpen);
  });

  test('names each open listener where --host would not close them all', async () => {
    expect(
      (await lines({ listeners: 'PLAINTEXT://localhost:1,PLAINTEXT_HOST://:2,CONTROLLER://:3' }, {})).slice(-2),
    ).toEqual([
      'Other machines can connect to listener PLAINTEXT_HOST without signing in',
      'Other machines can connect to listener CONTROLLER without signing in',
    ]);
  });

  test('of a broker with passwords names every way around them', async () => {
    const configs = {
      listeners: 'SASL_PLAINTEXT://:0,PLAINTEXT://localhost:0',
      'sasl.enabled.mechanisms': 'PLAIN,OAUTHBEARER',
      'listener.name.sasl_plaintext.oauthbearer.sasl.jaas.config':
        'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required;',
      'ottla.schema.registry.listener': 'localhost:0',
      'ottla.schema.registry.authentication': 'none',
    };
    expect((await lines(configs, {})).slice(1, -1)).toEqual([
      'Other machines can sign in to listener SASL_PLAINTEXT as any user, because it accepts tokens without a signature',
      'Programs on this machine can connect to listener PLAINTEXT without signing in',
      'Programs on this machine can use the schema registry without signing in',
    ]);
  });

  test('contains the advertised address if it differs from the open port', async () => {
    const configs = { listeners: 'PLAINTEXT://127.0.0.1:9092', 'advertised.listeners': 'PLAINTEXT://kafka:19092' };
    expect(await lines(configs, { PLAINTEXT: 9092 })).toEqual([
      'Ottla is ready on 127.0.0.1:9092, data in memory (250 ms)',
      'Clients of 127.0.0.1:9092 connect to kafka:19092',
    ]);
  });

  test('contains the addresses of the metrics and the schema registry', async () => {
    const configs = {
      listeners: 'PLAINTEXT://[::1]:9092',
      'ottla.metrics.listener': ':0',
      'ottla.schema.registry.listener': '[::1]:0',
    };
    expect(await lines(configs, { PLAINTEXT: 9092 })).toEqual([
      'Ottla is ready on [::1]:9092, data in memory (250 ms)',
      'Other machines can read the metrics without signing in',
      'Metrics and health are on http://localhost:9404',
      'The schema registry is on http://[::1]:8081',
    ]);
  });
});
