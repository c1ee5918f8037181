import { describe, expect, test } from '@jest/globals';
import { AclOperation, AclPattern, AclPermission, AclResource, Acls, type Acl } from '../../metadata/index.ts';
import { Authorizer, hostInAcls, type AuthorizerSettings } from './authorizer.ts';

const { deny } = AclPermission;
const { prefixed } = AclPattern;
const { All, Alter, AlterConfigs, Delete, Describe, DescribeConfigs, Write } = AclOperation;

/** An ACL with the given fields. By default, it allows every user to read all topics. */
const acl = (fields: Partial<Acl> = {}): Acl => ({
  resourceType: AclResource.Topic,
  resourceName: '*',
  patternType: AclPattern.literal,
  principal: 'User:*',
  host: '*',
  operation: AclOperation.Read,
  permissionType: AclPermission.allow,
  ...fields,
});

const authorizer = (acls: readonly Partial<Acl>[], settings: Partial<AuthorizerSettings> = {}): Authorizer => {
  const all = Acls.EMPTY.with(acls.map((fields, i) => [String(i), acl(fields)]));
  return new Authorizer(() => all, { superUsers: new Set(), allowsWithoutAcl: false, ...settings });
};

const by = (name: string, clientAddress = '10.0.0.1') => ({ principal: { type: 'User', name }, clientAddress });
const alice = by('alice');

/** Whether Alice may perform an operation on the topic `orders`. */
const mayAlice = (acls: readonly Partial<Acl>[], operation: AclOperation = 'Read'): boolean =>
  authorizer(acls).decide(alice, operation, 'Topic', 'orders').isAllowed;

describe('an ACL applies to', () => {
  test.each<[string, Partial<Acl>, boolean]>([
    ['all topics', {}, true],
    ['the topic with its name', { resourceName: 'orders' }, true],
    ['no other topic whose name begins with its name', { resourceName: 'order' }, false],
    ['topics whose names begin with a prefix', { resourceName: 'ord', patternType: prefixed }, true],
    ['topics whose whole name is the prefix', { resourceName: 'orders', patternType: prefixed }, true],
    ['no topic with a shorter name than the prefix', { resourceName: 'orders-eu', patternType: prefixed }, false],
    ['no topic if the prefix is an asterisk', { patternType: prefixed }, false],
    ['no topic if it is for groups', { resourceType: AclResource.Group }, false],
    ['its user', { principal: 'User:alice' }, true],
    ['no user whose name differs in upper and lower case', { principal: 'User:Alice' }, false],
    ['no user if the type of the principal is in lower case', { principal: 'user:*' }, false],
    ['its host', { host: '10.0.0.1' }, true],
    ['no other host', { host: '10.0.0.2' }, false],
    ['its subnet', { host: '10.0.0.0/8' }, true],
  ])('%s', (_, fields, isAllowed) => {
    expect(mayAlice([fields])).toBe(isAllowed);
  });
});

test.each<[string, readonly Partial<Acl>[]]>([
  ['for everyone', [{ principal: 'User:alice', resourceName: 'orders' }, { permissionType: deny }]],
  ['with a prefix', [{}, { permissionType: deny, resourceName: 'o', patternType: prefixed }]],
  ['for all operations', [{ permissionType: deny, operation: All }, {}]],
  ['for the host', [{}, { permissionType: deny, host: '10.0.0.1' }]],
])('a Deny %s beats every Allow', (_, acls) => {
  expect(mayAlice(acls)).toBe(false);
});

describe('implied operations', () => {
  test.each([Describe, AclOperation.Read, Write, Delete, Alter, All])('operation %i allows Describe', (operation) => {
    expect(mayAlice([{ operation }], 'Describe')).toBe(true);
  });

  test('AlterConfigs allows DescribeConfigs; Describe allows nothing else', () => {
    expect(mayAlice([{ operation: AlterConfigs }], 'DescribeConfigs')).toBe(true);
    expect(mayAlice([{ operation: AlterConfigs }], 'Describe')).toBe(false);
    expect(mayAlice([{ operation: DescribeConfigs }], 'AlterConfigs')).toBe(false);
    expect(mayAlice([{ operation: Describe }])).toBe(false);
  });

  test('a Deny implies nothing', () => {
    const onlyDescribe = [{ operation: All }, { permissionType: deny }];
    expect([mayAlice(onlyDescribe, 'Describe'), mayAlice(onlyDescribe)]).toEqual([true, false]);
  });
});

test('super users may do everything, in spite of a Deny', () => {
  const all = authorizer([{ permissionType: deny, operation: All }], { superUsers: new Set(['User:root']) });
  expect(all.decide(by('root'), 'Read', 'Topic', 'orders').isAllowed).toBe(true);
  expect(all.decide(by('Root'), 'Read', 'Topic', 'orders').isAllowed).toBe(false);
});

test('allow.everyone.if.no.acl.found does not apply to a resource with an ACL for another user', () => {
  const bobs = { principal: 'User:bob', resourceName: 'or', patternType: prefixed };
  const all = authorizer([bobs], { allowsWithoutAcl: true });
  const isAllowed = (topic: string): boolean => all.decide(alice, 'Read', 'Topic', topic).isAllowed;
  expect([isAllowed('payments'), isAllowed('orders')]).toEqual([true, false]);
});

test('the result for one user and topic is not reused for another pair with the same characters', () => {
  const all = authorizer([{ principal: 'User:a', resourceName: 'b', patternType: prefixed }]);
  expect(all.decide(by('a'), 'Read', 'Topic', 'b\0c').isAllowed).toBe(true);
  expect(all.decide(by('a\0b'), 'Read', 'Topic', 'c').isAllowed).toBe(false);
});

describe('an operation is allowed on any topic', () => {
  test.each<[string, readonly Partial<Acl>[], boolean]>([
    ['with an Allow for one', [{ resourceName: 'orders' }], true],
    ['without an ACL', [], false],
    ['unless a Deny is for all', [{ resourceName: 'orders' }, { permissionType: deny }], false],
    ['unless a Deny is for the same', [{ resourceName: 'a' }, { resourceName: 'a', permissionType: deny }], false],
    [
      'unless a Deny has a shorter prefix',
      [
        { resourceName: 'orders', patternType: prefixed },
        { resourceName: 'ord', patternType: prefixed, permissionType: deny },
      ],
      false,
    ],
    [
      'if a Deny has a longer prefix',
      [
        { resourceName: 'ord', patternType: prefixed },
        { resourceName: 'orders', patternType: prefixed, permissionType: deny },
      ],
      true,
    ],
  ])('%s', (_, acls, isAllowed) => {
    expect(authorizer(acls).isAllowedOnAny(alice, 'Read', 'Topic')).toBe(isAllowed);
  });
});

test.each([
  ['10.0.0.1', '10.0.0.1'],
  ['::1', '0:0:0:0:0:0:0:1'],
  ['FE80::0a:1', 'fe80:0:0:0:0:0:a:1'],
  ['2001:db8::', '2001:db8:0:0:0:0:0:0'],
])('ACLs have the address %s as %s', (address, host) => {
  expect(hostInAcls(address)).toBe(host);
});

test.each([
  ['10.0.0.0/24', '10.0.0.0', true],
  ['10.0.0.9/24', '10.0.0.255', true],
  ['10.0.0.0/24', '10.0.1.0', false],
  ['010.0.0.0/8', '10.1.1.1', true],
  ['0.0.0.0/0', '::1', false],
  ['::/0', '10.0.0.1', false],
  ['2001:db8::/32', '2001:db8::7', true],
  ['2001:db8::/32', '2001:db9::7', false],
  ['10.0.0.0/33', '10.0.0.0', false],
])('an ACL for the subnet %s applies to %s: %s', (host, address, applies) => {
  const client = by('alice', address);
  expect(authorizer([{ host, resourceName: 'orders' }]).isAllowedOnAny(client, 'Read', 'Topic')).toBe(applies);
  expect(authorizer([{}, { host, permissionType: deny }]).decide(client, 'Read', 'Topic', 'orders').isAllowed).toBe(
    !applies,
  );
});
