import { describe, expect, test } from '@jest/globals';
import { addressBytes, SimulatedClock } from '../../base/index.ts';
import type { Connect } from '../../adapters/network/index.ts';
import { decodeMessage, encodeResponseFrame, ErrorCode, Reader, readRequestHeader } from '../../wire/index.ts';
import { ApiVersions, DefaultPrincipalData, Envelope, UnregisterBroker } from '../../wire/messages/index.ts';
import { ControllerChannel } from './controller-channel.ts';
import { forward } from './forwarding.ts';
import type { ActiveController } from './quorum-leader.ts';

/** Controllers by port. Each responds with its error code, or not at all if it has none. */
function quorum(answers: Readonly<Record<number, number | undefined>>, giveUpAfterMs = 10_000) {
  const clock = new SimulatedClock();
  const ports: number[] = [];
  const enveloped: ReturnType<typeof decodeMessage<typeof Envelope.request>>[] = [];
  const active: { now: ActiveController | undefined } = { now: { nodeId: 101, host: 'c', port: 101 } };
  const connect: Connect = async ({ port }, events) => ({
    close: () => queueMicrotask(() => events.closed()),
    write(bytes) {
      const frame = bytes.subarray(4);
      const { apiKey, apiVersion, correlationId, bodyAt } = readRequestHeader(new Reader(frame), () => 0);
      const send = (chunks: readonly unknown[]): void =>
        queueMicrotask(() => events.data(Buffer.concat(chunks as Buffer[])));
      if (apiKey === ApiVersions.request.apiKey) {
        const apiKeys = [UnregisterBroker, Envelope].map(({ request }) => ({
          apiKey: request.apiKey,
          minVersion: 0,
          maxVersion: 0,
        }));
        return send(encodeResponseFrame(ApiVersions.response, apiVersion, correlationId, { errorCode: 0, apiKeys }));
      }
      ports.push(port);
      const errorCode = answers[port];
      if (errorCode === undefined) return;
      if (apiKey !== Envelope.request.apiKey)
        return send(
          encodeResponseFrame(UnregisterBroker.response, 0, correlationId, { errorCode, errorMessage: null }),
        );
      enveloped.push(decodeMessage(Envelope.request, 0, frame, bodyAt));
      send(
        encodeResponseFrame(Envelope.response, 0, correlationId, { errorCode, responseData: Buffer.from('answer') }),
      );
    },
  });
  const channel = new ControllerChannel({
    clientId: '2',
    activeController: () => active.now,
    connect,
    clock,
    giveUpAfterMs,
    attemptTimeoutMs: 1_000,
  });
  const pass = async (ms: number): Promise<void> => {
    for (let at = 0; at <= ms; at += 50) {
      for (let turn = 0; turn < 60; turn++) await Promise.resolve();
      clock.advance(50);
    }
  };
  return { channel, active, ports, enveloped, pass };
}

const unregisterBroker = (channel: ControllerChannel) => channel.send(UnregisterBroker, { brokerId: 9 });

describe('a request to the active controller', () => {
  test('goes to the next controller if the current one has lost its leadership', async () => {
    const { channel, active, ports, pass } = quorum({ 101: ErrorCode.NOT_CONTROLLER, 102: ErrorCode.NONE });
    const answer = unregisterBroker(channel);
    await pass(50);
    active.now = { nodeId: 102, host: 'c', port: 102 };
    await pass(200);
    expect(await answer).toMatchObject({ errorCode: 0 });
    expect(ports.at(-1)).toBe(102);
  });

  test('waits for an active controller and for the request before it', async () => {
    const { channel, active, ports, pass } = quorum({ 101: ErrorCode.NONE });
    active.now = undefined;
    const answers = Promise.all([unregisterBroker(channel), unregisterBroker(channel)]);
    await pass(500);
    expect(ports).toEqual([]);
    active.now = { nodeId: 101, host: 'c', port: 101 };
    await pass(200);
    await answers;
    expect(ports).toEqual([101, 101]);
  });

  test('is sent again if there is no response, until it times out', async () => {
    const { channel, ports, pass } = quorum({}, 3_000);
    const answer = expect(unregisterBroker(channel)).rejects.toMatchObject({ reason: 'timed out' });
    await pass(4_000);
    await answer;
    expect(ports.length).toBeGreaterThan(1);
  });
});

describe('a forwarded request', () => {
  const client = { principal: { type: 'User', name: 'alice' }, address: '10.0.0.1', isByToken: true };

  test('contains the principal and the address of the client, and whether it authenticated with a delegation token', async () => {
    const { channel, enveloped, pass } = quorum({ 101: ErrorCode.NONE });
    const answer = forward(channel, Buffer.from('request'), client);
    await pass(100);
    expect(await answer).toEqual(Buffer.from('answer'));
    const [{ requestData, requestPrincipal, clientHostAddress } = {}] = enveloped;
    expect(String(requestData)).toBe('request');
    expect(clientHostAddress).toEqual(Buffer.from([10, 0, 0, 1]));
    expect(decodeMessage(DefaultPrincipalData, 0, requestPrincipal ?? Buffer.alloc(0), 2)).toMatchObject({
      type: 'User',
      name: 'alice',
      tokenAuthenticated: true,
    });
  });

  test.each([
    ['the controller does not trust this broker', ErrorCode.CLUSTER_AUTHORIZATION_FAILED, 'UNKNOWN_SERVER_ERROR'],
    ['no controller answers in time', undefined, 'REQUEST_TIMED_OUT'],
  ] as const)('gets an error if %s', async (_why, answer, expected) => {
    const { channel, pass } = quorum({ 101: answer });
    const forwarded = forward(channel, Buffer.from('request'), client);
    await pass(11_000);
    expect(await forwarded).toMatchObject({ errorCode: ErrorCode[expected] });
  });

  test('closes the connection of the client if the controller does not support its version', async () => {
    const { channel, pass } = quorum({ 101: ErrorCode.UNSUPPORTED_VERSION });
    const forwarded = expect(forward(channel, Buffer.from('request'), client)).rejects.toThrow('UNSUPPORTED_VERSION');
    await pass(100);
    await forwarded;
  });

  test.each([
    ['127.0.0.1', '7f000001'],
    ['::ffff:10.1.2.3', '0a010203'],
    ['::1', '00000000000000000000000000000001'],
    ['fe80::1:2%eth0', 'fe800000000000000000000000010002'],
    ['2001:db8:1:2:3:4:5:6', '20010db8000100020003000400050006'],
  ])('has the address %s in bytes', (address, hex) => {
    expect(addressBytes(address).toString('hex')).toBe(hex);
  });
});
