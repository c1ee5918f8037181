import { expect, test } from '@jest/globals';
import { fc } from '../../test/support/fast-check.ts';
import { addressBytes, addressText, isLoopback, parseAddress } from './address.ts';

test.each([
  ['kafka_1.local:9092', undefined, { host: 'kafka_1.local', port: 9092 }],
  [':0', undefined, { host: '', port: 0 }],
  ['[fe80::1%eth0]:1', undefined, { host: 'fe80::1%eth0', port: 1 }],
  ['::1:9092', undefined, { host: '::1', port: 9092 }],
  ['[::1]', 2181, { host: '::1', port: 2181 }],
  ['::1:9092', 2181, undefined],
  ['host', undefined, undefined],
  ['host:65536', undefined, undefined],
  ['a:b:1', undefined, undefined],
])('%s with the default port %s is %j', (text, defaultPort, address) => {
  expect(parseAddress(text, defaultPort)).toEqual(address);
});

test('a formatted address is parsed back', async () => {
  const addresses = fc.record({ host: fc.oneof(fc.ipV4(), fc.ipV6(), fc.domain()), port: fc.nat(65_535) });
  await fc.assert(
    fc.property(addresses, (address) => void expect(parseAddress(addressText(address))).toEqual(address)),
  );
});

test('an IPv6 address may end in an IPv4 address', () => {
  expect(addressBytes('64:ff9b::1.2.3.4').toString('hex')).toBe('0064ff9b000000000000000001020304');
});

test('a name that only begins like a loopback address is none', () => {
  const hosts = ['LOCALHOST', '127.0.0.2', '::1', '::ffff:127.0.0.1', '127.example.com', '0.0.0.0', ''];
  expect(hosts.filter(isLoopback)).toEqual(hosts.slice(0, 4));
});
