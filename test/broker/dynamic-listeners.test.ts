/** Listeners that are added and removed while the broker runs. */
import { afterEach, expect, test } from '@jest/globals';
import { MemoryFileSystem, RecordingLogger, systemClock } from '../../src/base/index.ts';
import { ErrorCode } from '../../src/wire/index.ts';
import { IncrementalAlterConfigs, Metadata, SaslAuthenticate, SaslHandshake } from '../../src/wire/messages/index.ts';
import { startBrokerIn } from '../support/broker-in.ts';
import { controller, member } from '../support/quorum.ts';
import { WireClient } from '../support/wire-client.ts';

const FIRST = 'PLAINTEXT://127.0.0.1:0';
const BOTH = `${FIRST},SECOND://127.0.0.1:0`;
const PROTOCOLS = 'listener.security.protocol.map';
const WITH_SECOND = { listeners: BOTH, [PROTOCOLS]: 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SECOND:PLAINTEXT' };

const opened: { close(): Promise<void> | void }[] = [];
afterEach(async () => {
  for (const each of opened.splice(0).reverse()) await each.close();
});

async function connect(port: number | undefined): Promise<WireClient> {
  const wire = await WireClient.connect(port ?? 0);
  opened.push(wire);
  return wire;
}

/** Sets configs of broker 1; null deletes one. */
async function alter(wire: WireClient, changes: Readonly<Record<string, string | null>>) {
  const configs = Object.entries(changes).map(([name, value]) => ({
    name,
    value,
    configOperation: value === null ? 1 : 0,
  }));
  const resources = [{ resourceType: 4, resourceName: '1', configs }];
  return (await wire.request(IncrementalAlterConfigs, 1, { resources, validateOnly: false })).responses[0];
}

async function start(configs: Readonly<Record<string, string>> = {}, fs = new MemoryFileSystem()) {
  const logger = new RecordingLogger();
  const { broker, port } = await startBrokerIn({ clock: systemClock, fs, logger }, configs);
  opened.push(broker);
  return { broker, port, logger, wire: await connect(port), second: () => broker.openPorts.get('SECOND') };
}

const ACCEPTED = { errorCode: ErrorCode.NONE };

test('an added listener answers clients until it is removed, and the others keep their connections', async () => {
  const { broker, wire, second } = await start();
  expect(await alter(wire, WITH_SECOND)).toMatchObject(ACCEPTED);
  const port = second();
  const client = await connect(port);
  expect(await client.request(Metadata, 12, { topics: [] })).toMatchObject({ clusterId: broker.clusterId });

  expect(await alter(wire, { listeners: null })).toMatchObject(ACCEPTED);
  await client.closed;
  expect(second()).toBeUndefined();
  await expect(connect(port)).rejects.toThrow('ECONNREFUSED');
});

test('an added listener opens again after a restart', async () => {
  const fs = new MemoryFileSystem();
  const before = await start({}, fs);
  await alter(before.wire, WITH_SECOND);
  await before.broker.close();
  const { broker, second } = await start({}, fs);
  const client = await connect(second());
  expect(await client.request(Metadata, 12, { topics: [] })).toMatchObject({ clusterId: broker.clusterId });
});

test('a listener of the static configs can be removed if it is not advertised', async () => {
  const { wire, second } = await start({ ...WITH_SECOND, 'advertised.listeners': FIRST });
  const client = await connect(second());
  await client.request(Metadata, 12, { topics: [] });
  expect(await alter(wire, { listeners: FIRST })).toMatchObject(ACCEPTED);
  await client.closed;
});

test('a broker without a listener for SASL gets one with its own users', async () => {
  const { wire, second } = await start();
  const changes = {
    listeners: BOTH,
    [PROTOCOLS]: 'PLAINTEXT:PLAINTEXT,SECOND:SASL_PLAINTEXT',
    'listener.name.second.sasl.enabled.mechanisms': 'PLAIN',
    'listener.name.second.plain.sasl.jaas.config':
      'org.apache.kafka.common.security.plain.PlainLoginModule required user_alice="tea";',
  };
  expect(await alter(wire, changes)).toMatchObject(ACCEPTED);
  await expect((await connect(second())).request(Metadata, 12, { topics: [] })).rejects.toThrow();
  const client = await connect(second());
  await client.request(SaslHandshake, 1, { mechanism: 'PLAIN' });
  expect(await client.request(SaslAuthenticate, 2, { authBytes: Buffer.from('\0alice\0tea') })).toMatchObject(ACCEPTED);
});

test('a port that is in use is logged, and another value can follow', async () => {
  const { wire, port, logger, second } = await start();
  await alter(wire, { ...WITH_SECOND, listeners: `${FIRST},SECOND://127.0.0.1:${port}` });
  expect(JSON.stringify(logger.lines)).toMatch(/cannot add the listener SECOND: .*the port is in use/);
  expect(second()).toBeUndefined();
  await alter(wire, WITH_SECOND);
  expect(second()).toBeGreaterThan(0);
});

test.each([
  [{ listeners: BOTH }, 'has no protocol for SECOND'],
  [{ listeners: BOTH, [PROTOCOLS]: 'PLAINTEXT:PLAINTEXT,SECOND:SSL' }, 'listener SECOND needs a certificate'],
  [{ [PROTOCOLS]: 'PLAINTEXT:SSL' }, 'Security protocol cannot be updated for existing listener'],
  [{ ...WITH_SECOND, 'listener.name.plaintext.ssl.client.auth': 'required' }, 'Configs cannot be updated dynamically'],
])('%j is refused', async (changes, reason) => {
  const { wire, second } = await start();
  const refusal = { errorCode: ErrorCode.INVALID_REQUEST, errorMessage: expect.stringContaining(reason) };
  expect(await alter(wire, changes)).toMatchObject(refusal);
  expect(second()).toBeUndefined();
});

test('a broker whose controller is another node keeps its advertised listeners', async () => {
  const { broker } = await member(1, await controller({ 'node.id': '3000' }), { configs: WITH_SECOND });
  expect(await alter(await connect(broker.addresses[0]?.port), { listeners: FIRST })).toMatchObject({
    errorCode: ErrorCode.INVALID_REQUEST,
    errorMessage: expect.stringContaining('must be a subset of listeners'),
  });
});
