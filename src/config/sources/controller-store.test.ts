import { expect, test } from '@jest/globals';
import { isSecretConfig, readControllerStore } from '../index.ts';

const read = (value: string, more: Readonly<Record<string, string>> = {}) =>
  readControllerStore(
    new Map([
      ['ottla.controller.store', value],
      ...Object.entries(more).map(([name, text]) => [`ottla.controller.store.${name}`, text] as const),
    ]),
  );

test.each([
  ['', undefined],
  ['none', undefined],
  [' Managed ', { kind: 'managed' }],
  ['etcd://a', { addresses: [{ host: 'a', port: 2379 }], prefix: '/ottla/', tls: undefined }],
  ['etcd://a:1, [::1]:2/x//y/', { addresses: [{ port: 1 }, { host: '::1', port: 2 }], prefix: '/x/y/' }],
  ['ETCDS://a/', { prefix: '/ottla/', tls: {} }],
])('%j is read', (value, settings) => {
  expect(read(value)).toMatchObject({ settings, problems: [] });
});

test.each<[string, Record<string, string>, RegExp]>([
  ['http://a:2379', {}, /must be managed, none, etcd:/],
  ['etcd://', {}, /must be managed/],
  ['etcd://a,,b', {}, /must be managed/],
  ['etcd://a:70000', {}, /must be managed/],
  ['etcd://a,etcd://b', {}, /must be managed/],
  ['etcd://a/x?tls=true', {}, /must be managed/],
  ['etcd://root:secret@a', {}, /^(?!.*secret).*must not contain a user/],
  ['etcd://a', { user: 'root' }, /user needs .*password/],
  ['etcd://a', { 'ssl.ca.location': 'ca.pem' }, /needs etcds:/],
  ['etcds://a', { 'ssl.certificate.location': 'a.pem' }, /needs .*ssl.key.location/],
  ['etcd://a', { compaction: 'off' }, /true or false/],
  ['managed', { user: 'root' }, /needs the address of etcd/],
])('%s with %j is refused', (value, more, message) => {
  expect(read(value, more).problems).toMatchObject([{ message: expect.stringMatching(message) }]);
});

test('the password is secret', () => {
  expect(['password', 'user'].map((name) => isSecretConfig(`ottla.controller.store.${name}`))).toEqual([true, false]);
});
