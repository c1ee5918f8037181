import { connect } from 'node:net';
import { describe, expect, test } from '@jest/globals';
import { broker, client } from '../../../test/support/broker.ts';
import { decodeMessage, ErrorCode } from '../../wire/index.ts';
import { ApiVersions, ApiVersionsResponse, Metadata } from '../../wire/messages/index.ts';

const software = { clientSoftwareName: 'test', clientSoftwareVersion: '1.0' };

describe('ApiVersions', () => {
  test.each([0, 1, 2, 3, 4, 5])('v%d lists every served API once, in order', async (version) => {
    const wire = await client(await broker());
    const { errorCode, apiKeys } = await wire.request(ApiVersions, version, software);
    expect(errorCode).toBe(ErrorCode.NONE);
    const keys = apiKeys.map(({ apiKey }) => apiKey);
    expect(keys).toEqual([...new Set(keys)].sort((a, b) => a - b));
    expect(keys).toEqual(
      expect.arrayContaining([0, 1, 2, 3, 8, 9, 10, 11, 12, 13, 14, 15, 16, 18, 19, 20, 22, 23, 32, 37, 44, 60]),
    );
  });

  test('Produce is listed from version 0, which librdkafka needs to compress, and InitProducerId up to v5', async () => {
    const wire = await client(await broker());
    const { apiKeys } = await wire.request(ApiVersions, 4, software);
    expect(apiKeys.find(({ apiKey }) => apiKey === 0)).toEqual({ apiKey: 0, minVersion: 0, maxVersion: 13 });
    expect(apiKeys.find(({ apiKey }) => apiKey === 22)).toEqual({ apiKey: 22, minVersion: 0, maxVersion: 5 });
  });

  test('v5 tells a client that expects another cluster or node to bootstrap again', async () => {
    const wire = await client(await broker());
    const { clusterId: own } = await wire.request(Metadata, 12, {
      topics: [],
      includeTopicAuthorizedOperations: false,
    });
    const code = async (clusterId: string | null, nodeId: number) =>
      (await wire.request(ApiVersions, 5, { ...software, clusterId, nodeId })).errorCode;
    expect([await code(own, 1), await code(own, 2), await code('other', 1)]).toEqual([0, 129, 129]);
    expect([await code(own, -1), await code(null, 1)]).toEqual([42, 42]);
  });

  test.each([
    ['4.3', [4, 5, 2]],
    ['4.4', [5, 6, 3, 0]],
  ] as const)('as %s, the APIs that 4.4 changed have the versions %j', async (as, versions) => {
    const { apiKeys } = await (await client(await broker({ as }))).request(ApiVersions, 4, software);
    expect(
      apiKeys.filter(({ apiKey }) => [18, 28, 42, 94].includes(apiKey)).map(({ maxVersion }) => maxVersion),
    ).toEqual(versions);
  });

  test('features with a lowest version of 0 are left out below v4', async () => {
    const wire = await client(await broker());
    const minimum = async (version: number) =>
      (await wire.request(ApiVersions, version, software)).supportedFeatures.map(({ minVersion }) => minVersion);
    expect(Math.min(...(await minimum(3)))).toBeGreaterThan(0);
    expect(Math.min(...(await minimum(4)))).toBe(0);
  });

  test('metadata.version is finalized as on a fresh Apache Kafka 4.4', async () => {
    const wire = await client(await broker());
    const { finalizedFeatures, finalizedFeaturesEpoch } = await wire.request(ApiVersions, 4, software);
    expect(finalizedFeatures.find(({ name }) => name === 'metadata.version')).toMatchObject({ maxVersionLevel: 33 });
    expect(finalizedFeaturesEpoch).toBeGreaterThan(0);
  });

  test('an unknown version is answered in v0 with UNSUPPORTED_VERSION and only the versions of ApiVersions', async () => {
    const { port } = await broker();
    const answer = await new Promise<Buffer>((done) => {
      const socket = connect(port, '127.0.0.1', () =>
        socket.write(Buffer.from('0000000d00120063000000070002783a00', 'hex')),
      );
      socket.once('data', (data) => {
        socket.destroy();
        done(data as Buffer);
      });
    });
    expect(answer.readInt32BE(4)).toBe(7);
    expect(decodeMessage(ApiVersionsResponse, 0, answer.subarray(8))).toMatchObject({
      errorCode: ErrorCode.UNSUPPORTED_VERSION,
      apiKeys: [{ apiKey: 18, minVersion: 0, maxVersion: 5 }],
    });
  });

  test.each(['', '-', 'a b', 'kafka!'])(
    'a client software name like "%s" is INVALID_REQUEST',
    async (clientSoftwareName) => {
      const wire = await client(await broker());
      expect(await wire.request(ApiVersions, 3, { clientSoftwareName, clientSoftwareVersion: '1' })).toMatchObject({
        errorCode: ErrorCode.INVALID_REQUEST,
      });
    },
  );
});
