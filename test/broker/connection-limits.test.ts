/** Limits for the number and the rate of accepted connections (Apache Kafka's ConnectionQuotas). */
import { connect } from 'node:net';
import { afterEach, describe, expect, test } from '@jest/globals';
import { issueCertificate } from '../../src/security/authentication/certificates/index.ts';
import { SimulatedClock, systemClock, systemRandom } from '../../src/base/index.ts';
import { ErrorCode } from '../../src/wire/index.ts';
import { AlterClientQuotas, ApiVersions, IncrementalAlterConfigs } from '../../src/wire/messages/index.ts';
import { client } from '../support/broker.ts';
import { startBrokerIn } from '../support/broker-in.ts';
import { controller } from '../support/quorum.ts';
import { until } from '../support/until.ts';
import type { WireClient } from '../support/wire-client.ts';

type Configs = Readonly<Record<string, string>>;

const BROKER = 4;

const opened: (() => Promise<void>)[] = [];
afterEach(async () => {
  for (const close of opened.splice(0)) await close();
});

const simulatedClock = (): SimulatedClock => new SimulatedClock(undefined, setImmediate);

/** A broker that stops at the end of the test. Returns the ports of its listeners. */
async function portsOf(clock: SimulatedClock, configs: Configs): Promise<(listener: string) => number> {
  const { broker } = await startBrokerIn({ clock }, configs);
  opened.push(() => broker.close());
  return (listener) => broker.openPorts.get(listener) ?? 0;
}

const apiVersions = (wire: WireClient) =>
  wire.request(ApiVersions, 3, { clientSoftwareName: 'test', clientSoftwareVersion: '1' });

/** A connection that the node has accepted. */
async function accepted(port: number): Promise<WireClient> {
  const wire = await client({ port });
  await apiVersions(wire);
  return wire;
}

/** Whether a new connection is not yet accepted after several requests on `other`. */
async function waits(connection: Promise<WireClient>, other: WireClient): Promise<boolean> {
  let isAccepted = false;
  void connection.then(() => (isAccepted = true));
  for (let i = 0; i < 10; i++) await apiVersions(other);
  return !isAccepted;
}

async function set(wire: WireClient, name: string, value: string): Promise<number | undefined> {
  const configs = [{ name, configOperation: 0, value }];
  const resources = [{ resourceType: BROKER, resourceName: '', configs }];
  return (await wire.request(IncrementalAlterConfigs, 1, { resources, validateOnly: false })).responses[0]?.errorCode;
}

/** Rates are measured over one second. */
const oneSecond = { 'quota.window.num': '2', 'quota.window.size.seconds': '1' };
const bothRoles = { listeners: 'PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0' };

describe.each<[string, string, (clock: SimulatedClock, configs: Configs) => Promise<number>]>([
  ['a broker', 'plaintext', async (clock, configs) => (await portsOf(clock, configs))('PLAINTEXT')],
  ['a controller', 'controller', async (clock, configs) => (await controller(configs, { clock })).port],
  [
    'the controller of a broker',
    'controller',
    async (clock, configs) => (await portsOf(clock, { ...bothRoles, ...configs }))('CONTROLLER'),
  ],
])('%s', (_node, listener, start) => {
  test('accepts connections at max.connection.creation.rate', async () => {
    const clock = simulatedClock();
    const port = await start(clock, { ...oneSecond, 'max.connection.creation.rate': '1' });
    const first = await accepted(port);
    const second = accepted(port);
    expect(await waits(second, first)).toBe(true);
    clock.advance(1_000);
    await second;
  });

  test('applies a changed rate of the listener without a restart', async () => {
    const clock = simulatedClock();
    const port = await start(clock, oneSecond);
    const first = await accepted(port);
    expect(await set(first, `listener.name.${listener}.max.connection.creation.rate`, '1')).toBe(ErrorCode.NONE);
    const second = accepted(port);
    expect(await waits(second, first)).toBe(true);
    clock.advance(1_000);
    await second;
  });

  test('closes connections of an address above its quota connection_creation_rate', async () => {
    const clock = simulatedClock();
    const port = await start(clock, oneSecond);
    const first = await accepted(port);
    const ofAll = { entity: [{ entityType: 'ip', entityName: null }] };
    const ops = [{ key: 'connection_creation_rate', value: 1, remove: false }];
    await first.request(AlterClientQuotas, 1, { entries: [{ ...ofAll, ops }], validateOnly: false });
    await accepted(port);
    const refused = await client({ port });
    await apiVersions(first);
    clock.advance(1_000);
    await expect(refused.closed).resolves.toBeUndefined();
  });

  test('accepts no more than max.connections', async () => {
    const port = await start(simulatedClock(), { 'max.connections': '2' });
    const [first, second] = [await accepted(port), await accepted(port)];
    const third = accepted(port);
    expect(await waits(third, first)).toBe(true);
    second.close();
    await third;
  });

  test('closes the connections that were idle the longest when max.connections falls below their number', async () => {
    const clock = simulatedClock();
    const port = await start(clock, {});
    const [first, second, third] = [await accepted(port), await accepted(port), await accepted(port)];
    clock.advance(1);
    await apiVersions(first);
    clock.advance(1);
    expect(await set(third, 'max.connections', '2')).toBe(ErrorCode.NONE);
    await second.closed;
    await Promise.all([apiVersions(first), apiVersions(third)]);
  });
});

describe('a broker with its controller', () => {
  test('applies max.connections to each of them separately', async () => {
    const portOf = await portsOf(simulatedClock(), { ...bothRoles, 'max.connections': '1' });
    const both = [await accepted(portOf('PLAINTEXT')), await accepted(portOf('CONTROLLER'))];
    expect(await Promise.all(both.map(apiVersions))).toMatchObject([{ errorCode: 0 }, { errorCode: 0 }]);
  });

  test('applies one max.connection.creation.rate to both', async () => {
    const clock = simulatedClock();
    const portOf = await portsOf(clock, { ...bothRoles, ...oneSecond, 'max.connection.creation.rate': '1' });
    const first = await accepted(portOf('PLAINTEXT'));
    const second = accepted(portOf('CONTROLLER'));
    expect(await waits(second, first)).toBe(true);
    clock.advance(1_000);
    await second;
  });
});

describe('a broker accepts connections of other brokers beyond max.connections', () => {
  const configs = {
    listeners: 'CLIENTS://127.0.0.1:0,BROKERS://127.0.0.1:0',
    'listener.security.protocol.map': 'CLIENTS:PLAINTEXT,BROKERS:PLAINTEXT',
    'inter.broker.listener.name': 'BROKERS',
    'max.connections': '3',
  };

  test('and closes the client connection that was idle the longest', async () => {
    const clock = simulatedClock();
    const portOf = await portsOf(clock, configs);
    const broker = await accepted(portOf('BROKERS'));
    clock.advance(1);
    const [first, second] = [await accepted(portOf('CLIENTS')), await accepted(portOf('CLIENTS'))];
    clock.advance(1);
    await apiVersions(first);
    const next = accepted(portOf('CLIENTS'));
    expect(await waits(next, first)).toBe(true);
    const otherBroker = await accepted(portOf('BROKERS'));
    await second.closed;
    expect(await waits(next, otherBroker)).toBe(true);
    await Promise.all([broker, first, otherBroker].map(apiVersions));
    first.close();
    await next;
  });

  test('and closes a client that has not finished its TLS handshake', async () => {
    const clock = simulatedClock();
    const environment = { clock: systemClock, random: systemRandom };
    const { keyPem, certificatePem } = issueCertificate({ commonName: 'localhost', days: 1 }, undefined, environment);
    const portOf = await portsOf(clock, {
      ...configs,
      'listener.security.protocol.map': 'CLIENTS:SSL,BROKERS:PLAINTEXT',
      'ssl.keystore.type': 'PEM',
      'ssl.keystore.key': keyPem,
      'ssl.keystore.certificate.chain': certificatePem,
      'max.connections': '2',
    });
    const silent = connect(portOf('CLIENTS'), '127.0.0.1');
    await new Promise((done) => silent.once('connect', done));
    await accepted(portOf('BROKERS'));
    await accepted(portOf('BROKERS'));
    await until(() => silent.closed, 'the connection without a handshake is closed');
  });
});
