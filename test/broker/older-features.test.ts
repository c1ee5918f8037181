/** A folder keeps the metadata.version with which it was formatted, and gets newer features when the user raises it. */
import { afterEach, expect, test } from '@jest/globals';
import { MemoryFileSystem, systemClock } from '../../src/base/index.ts';
import type { Broker } from '../../src/broker/index.ts';
import { encodeSnapshot } from '../../src/metadata/snapshot.ts';
import { ErrorCode } from '../../src/wire/index.ts';
import {
  AlterUserScramCredentials,
  CreateDelegationToken,
  DescribeLogDirs,
  UpdateFeatures,
} from '../../src/wire/messages/index.ts';
import { startBrokerIn } from '../support/broker-in.ts';
import { until } from '../support/until.ts';

let broker: Broker;
afterEach(() => broker.close());

async function startAt(featureLevel: number, configs: Readonly<Record<string, string>> = {}): Promise<void> {
  const fs = new MemoryFileSystem();
  fs.makeDirectory('/data');
  const features = [{ type: 'FeatureLevelRecord', value: { name: 'metadata.version', featureLevel } }] as const;
  fs.replaceFile('/data/bootstrap.checkpoint', encodeSnapshot(features, { epoch: 0, lastTimestampMs: 0, now: 0 }));
  ({ broker } = await startBrokerIn({ clock: systemClock, fs }, configs));
}

const raiseTo = (maxVersionLevel: number) =>
  broker.request(UpdateFeatures, {
    featureUpdates: [{ feature: 'metadata.version', maxVersionLevel, upgradeType: 1 }],
  });

test('directories of the static configs are cordoned from level 30 on', async () => {
  await startAt(29, { 'cordoned.log.dirs': '*' });
  const described = () => broker.request(DescribeLogDirs, { topics: null });
  expect(await described()).toMatchObject({ results: [{ isCordoned: false }] });
  await raiseTo(30);
  expect(await described()).toMatchObject({ results: [{ isCordoned: true }] });
  await until(() => broker.image().brokers.get(1)?.cordonedDirectories.length === 1);
});

test('SCRAM credentials need level 11, and delegation tokens level 14', async () => {
  await startAt(8, { 'delegation.token.secret.key': 'key' });
  const credential = { mechanism: 1, iterations: 4096, salt: Buffer.from('s'), saltedPassword: Buffer.from('p') };
  const errors = async () => {
    const upsertions = [{ name: 'alice', ...credential }];
    const { results } = await broker.request(AlterUserScramCredentials, { deletions: [], upsertions });
    const token = await broker.request(CreateDelegationToken, { renewers: [], maxLifetimeMs: -1 });
    return [results[0]?.errorCode, token.errorCode];
  };
  expect(await errors()).toEqual([ErrorCode.UNSUPPORTED_VERSION, ErrorCode.UNSUPPORTED_VERSION]);
  await raiseTo(11);
  expect(await errors()).toEqual([ErrorCode.NONE, ErrorCode.UNSUPPORTED_VERSION]);
  await raiseTo(14);
  expect(await errors()).toEqual([ErrorCode.NONE, ErrorCode.NONE]);
});
