import { expect, test } from '@jest/globals';
import { ClientQuotas, quotaEntityKey } from '../../metadata/client-quotas.ts';
import { ClientRates } from './client-rates.ts';

const windows = { samples: 11, sampleMs: 1_000 };

function rates(...quotas: readonly (readonly [Record<string, string | null>, number])[]): ClientRates {
  const all = quotas.map(([parts, value]) => {
    const entity = new Map(Object.entries(parts));
    const keys = ['producer_byte_rate', 'request_percentage'];
    return [quotaEntityKey(entity), { entity, values: new Map(keys.map((key) => [key, value])) }] as const;
  });
  const image = ClientQuotas.EMPTY.with(new Map(all));
  return new ClientRates(() => image, windows);
}

const pause = (of: ClientRates, user: string, clientId: string, bytes: number, now = 0): number =>
  of.record('producer_byte_rate', { user, clientId }, bytes, now);

test('a change of one quota does not read thousands of others', () => {
  let reads = 0;
  const quotaOf = (user: string) => {
    const entity = new Map([['user', user]]);
    const quota = {
      get entity() {
        reads++;
        return entity;
      },
      values: new Map([['producer_byte_rate', 1_000]]),
    };
    return [quotaEntityKey(entity), quota] as const;
  };
  const before = ClientQuotas.EMPTY.with(new Map(Array.from({ length: 2_000 }, (_, i) => quotaOf(`user-${i}`))));
  reads = 0;
  const after = before.with(new Map([quotaOf('ann')]));
  expect(pause(new ClientRates(() => after, windows), 'ann', 'app', 20_000)).toBeGreaterThan(0);
  expect(reads).toBeLessThan(10);
  expect([[...before].length, [...after].length]).toEqual([2_000, 2_001]);
});

test('the pause brings the rate over the window back to the quota', () => {
  const all = rates([{ user: 'ann' }, 1_000]);
  expect(pause(all, 'ann', 'a', 10_000)).toBe(0);
  // 15,000 bytes are within the quota after 15 s.
  expect(pause(all, 'ann', 'a', 5_000)).toBe(5_000);
  expect(pause(all, 'ann', 'a', 0, 5_000)).toBe(5_000);
  expect(pause(all, 'ann', 'a', 0, 11_000)).toBe(0);
});

test('the most specific quota applies, and all clients of a quota share its rate', () => {
  const all = rates(
    [{ user: 'ann', 'client-id': 'a' }, 100],
    [{ user: 'ann' }, 1_000],
    [{ user: null, 'client-id': null }, 10],
    [{ 'client-id': 'a' }, 1],
  );
  expect(pause(all, 'ann', 'a', 2_000)).toBe(10_000);
  expect(pause(all, 'ann', 'b', 6_000)).toBe(0);
  expect(pause(all, 'ann', 'c', 6_000)).toBe(2_000);
  expect(pause(all, 'bob', 'a', 100)).toBe(0);
  expect(pause(all, 'bob', 'b', 200)).toBe(10_000);
});

test('a client without an id has only the quota of its user', () => {
  const all = rates([{ user: 'ann', 'client-id': null }, 1], [{ user: 'ann' }, 1_000], [{ 'client-id': null }, 1]);
  expect(pause(all, 'ann', '', 12_000)).toBe(2_000);
  expect(pause(all, 'bob', '', 12_000)).toBe(0);
});

test('without a quota for users or client ids nothing is counted', () => {
  expect(rates([{ ip: '10.0.0.1' }, 1]).areLimited).toBe(false);
  expect(rates().areLimited).toBe(false);
  expect(rates([{ user: null }, 1]).areLimited).toBe(true);
});

test('the pause for request time is at most one sample', () => {
  const all = rates([{ user: 'ann' }, 1]);
  expect(all.record('request_percentage', { user: 'ann', clientId: 'a' }, 1_000, 0)).toBe(1_000);
});

test('idle clients expire, so that they do not restart the measurement of an active one', () => {
  const all = rates([{ 'client-id': null }, 1_000]);
  const hour = 3_600_000;
  for (let id = 1; id < 100_000; id++) pause(all, 'ann', `idle-${id}`, 1);
  pause(all, 'ann', 'active', 10_000, hour);
  pause(all, 'ann', 'new', 1, hour);
  expect(pause(all, 'ann', 'active', 5_000, hour)).toBe(5_000);
});

test('the rate of an active client does not expire', () => {
  const all = rates([{ user: 'ann' }, 1_000]);
  const pauses = Array.from({ length: 60 }, (_, second) => pause(all, 'ann', 'a', 2_000, second * 1_000));
  expect(new Set(pauses.slice(10))).toEqual(new Set([12_000]));
});
