import { describe, expect, test } from '@jest/globals';
import { decodeElection, elect, encodeIdentity, type Identity } from './identity.ts';

const registry = (host: string, canLead = true): Identity => ({ scheme: 'http', host, port: 8081, canLead });
const member = (memberId: string, identity: Identity) => ({ memberId, metadata: encodeIdentity(identity) });

describe('the leader of several schema registries', () => {
  test('has the smallest URL of those that can lead', () => {
    const members = [member('m1', registry('c')), member('m2', registry('b')), member('m3', registry('a', false))];
    expect(decodeElection(elect(members))).toEqual({ leader: registry('b'), hasDuplicateUrls: false });
  });

  test('is missing if none of them can lead', () => {
    expect(decodeElection(elect([member('m1', registry('a', false))])).leader).toBeUndefined();
  });

  test('comes with an error if two of them have the same URL', () => {
    expect(decodeElection(elect([member('m1', registry('a')), member('m2', registry('a'))])).hasDuplicateUrls).toBe(
      true,
    );
  });
});

test("identities and assignments are in the format of Confluent's registry", () => {
  const identity = '{"version":1,"host":"sr","port":8081,"master_eligibility":true,"scheme":"http","leader":false}';
  expect(encodeIdentity(registry('sr')).toString()).toBe(identity);
  expect(elect([member('sr-1-uuid', registry('sr'))]).toString()).toBe(
    `{"version":1,"error":0,"master":"sr-1-uuid","master_identity":${identity}}`,
  );
});
