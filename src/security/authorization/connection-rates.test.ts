import { expect, test } from '@jest/globals';
import { ClientQuotas, quotaEntityKey } from '../../metadata/client-quotas.ts';
import { ConnectionRates } from './connection-rates.ts';

const NO_LIMIT = 2 ** 31 - 1;

/** The listener BROKERS is for other brokers. */
function rates(
  limits: { readonly broker?: number; readonly listeners?: Readonly<Record<string, number>> },
  addresses: Readonly<Record<string, number>> = {},
): ConnectionRates {
  const quotas = Object.entries(addresses).map(([address, value]) => {
    const entity = new Map([['ip', address === '' ? null : address]]);
    return [quotaEntityKey(entity), { entity, values: new Map([['connection_creation_rate', value]]) }] as const;
  });
  const image = ClientQuotas.EMPTY.with(new Map(quotas));
  return new ConnectionRates(
    () => image,
    () => ({
      maxConnectionRate: limits.broker ?? NO_LIMIT,
      maxConnectionRateOf: (listener) => limits.listeners?.[listener] ?? limits.broker ?? NO_LIMIT,
      isExempt: (listener) => listener === 'BROKERS',
    }),
    { samples: 11, sampleMs: 1_000 },
  );
}

/** The number of simultaneous connections that are accepted without delay. */
function atOnce(of: ConnectionRates, listener: string, now = 0): number {
  for (let count = 0; ; count++) if (of.delayOf(listener, now) > 0) return count;
}

test('connections wait only if the average rate of the last samples exceeds the limit of the broker', () => {
  const all = rates({ broker: 10 });
  expect(atOnce(all, 'CLIENTS')).toBe(100);
  expect(all.delayOf('CLIENTS', 0)).toBe(200);
  expect(all.delayOf('CLIENTS', 20_000)).toBe(0);
});

test('the limit of the broker applies to all listeners except the one for brokers, and each listener has its own limit', () => {
  const all = rates({ broker: 10, listeners: { SLOW: 1, BROKERS: NO_LIMIT } });
  expect(atOnce(all, 'SLOW')).toBe(10);
  expect(atOnce(all, 'CLIENTS')).toBe(89);
  expect(all.delayOf('BROKERS', 0)).toBe(0);
});

test('no connection waits longer than a sample', () => {
  const all = rates({ broker: 1 });
  for (let count = 0; count < 100; count++) all.delayOf('CLIENTS', 0);
  expect(all.delayOf('CLIENTS', 0)).toBe(1_000);
});

test('an address has its own quota, or else the default quota', () => {
  const all = rates({}, { '': 1, '10.0.0.1': 2 });
  const accepted = (address: string, now = 0): number => {
    for (let count = 0; ; count++) if (all.refusalOf('CLIENTS', address, now) > 0) return count;
  };
  expect([accepted('10.0.0.1'), accepted('10.0.0.2'), accepted('10.0.0.3')]).toEqual([20, 10, 10]);
  expect(all.refusalOf('CLIENTS', '10.0.0.2', 0)).toBe(1_000);
  expect(accepted('10.0.0.2', 11_000)).toBe(10);
  expect(rates({}).refusalOf('CLIENTS', '10.0.0.1', 0)).toBe(0);
});

test('a connection slightly above the quota of its address stays open for half a second', () => {
  const all = rates({}, { '': 10 });
  const delays = Array.from({ length: 101 }, () => all.refusalOf('CLIENTS', '10.0.0.1', 0));
  expect(delays.slice(-2)).toEqual([0, 500]);
});

test('connections that are refused because of their address do not count towards the limit of the broker', () => {
  const all = rates({ broker: 10 }, { '10.0.0.1': 1 });
  for (let count = 0; count < 60; count++) {
    all.delayOf('CLIENTS', 0);
    all.refusalOf('CLIENTS', '10.0.0.1', 0);
  }
  expect(atOnce(all, 'CLIENTS')).toBe(90);
});
