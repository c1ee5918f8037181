import { expect, test } from '@jest/globals';
import { conflictWith } from './versions.ts';

test.each([
  ['3.5.9', '3.4.16', '3.4.0', undefined],
  ['3.4.16', '3.5.9', '3.4.0', undefined],
  ['3.7.4', '3.7.1', 'not_decided', undefined],
  ['3.7.4', '3.4.16', '3.4.0', '3.4.0'],
  ['3.6.0', '3.5.9', '3.4.0', '3.4.0'],
  ['3.4.16', '3.5.9', '3.5.0', '3.5.0'],
  ['3.4.16', '3.7.4', 'not_decided', '3.7.4'],
])('etcd %s beside a member %s of a cluster %s conflicts with %s', (own, etcdserver, etcdcluster, other) => {
  const conflict = conflictWith(own, JSON.stringify({ etcdserver, etcdcluster }));
  expect(conflict?.match(/cannot join the (\S+)/)?.[1]).toBe(other);
});
