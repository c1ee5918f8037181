import { describe, expect, test } from '@jest/globals';
import { ErrorCode } from '../wire/index.ts';
import { ACL_WILDCARD, AclOperation, AclPattern, AclPermission, AclResource, Acls, type Acl } from './acls.ts';
import { Controller } from './controller/controller-fixture.ts';
import { MetadataDelta } from './delta.ts';
import { emptyImage } from './image.ts';
import { recordsOfImage } from './snapshot-records.ts';
import { decodeSnapshot, encodeSnapshot } from './snapshot.ts';

const ANY = 1;
const acl: Acl = {
  resourceType: AclResource.Topic,
  resourceName: 'orders',
  patternType: AclPattern.literal,
  principal: 'User:ann',
  host: '*',
  operation: AclOperation.Read,
  permissionType: AclPermission.allow,
};
const everything = {
  resourceTypeFilter: ANY,
  resourceNameFilter: null,
  patternTypeFilter: ANY,
  principalFilter: null,
  hostFilter: null,
  operation: ANY,
  permissionType: ANY,
};

const create = (controller: Controller, ...acls: readonly Acl[]): number[] =>
  controller
    .request('createAcls', {
      creations: acls.map(({ patternType, ...rest }) => ({ ...rest, resourcePatternType: patternType })),
    })
    .results.map(({ errorCode = 0 }) => errorCode);

const names = (acls: Acls): string[] => [...acls.entries()].map(([, { resourceName }]) => resourceName).sort();

function applying(acls: Acls, type: number, name: string, principal: string): string[] {
  return acls
    .patternsFor(type, name)
    .flatMap((pattern) => acls.of(pattern, principal))
    .map(({ resourceName }) => resourceName)
    .sort();
}

describe('CreateAcls', () => {
  test('an ACL that exists or is requested twice is created once, without an error', () => {
    const controller = new Controller();
    expect(create(controller, acl, acl)).toEqual([0, 0]);
    expect(create(controller, acl)).toEqual([0]);
    expect(controller.image.acls.size).toBe(1);
  });

  test.each<[string, Partial<Acl>]>([
    ['any resource type', { resourceType: ANY }],
    ['any operation', { operation: ANY }],
    ['any permission', { permissionType: ANY }],
    ['the pattern type of a filter', { patternType: AclPattern.match }],
    ['an empty name', { resourceName: '' }],
    ['a principal without type', { principal: 'ann' }],
    ['another cluster', { resourceType: AclResource.Cluster, resourceName: 'mine' }],
  ])('refuses %s, and creates the others', (_, wrong) => {
    const controller = new Controller();
    expect(create(controller, { ...acl, ...wrong }, acl)).toEqual([ErrorCode.INVALID_REQUEST, 0]);
    expect(names(controller.image.acls)).toEqual(['orders']);
  });

  test('creates 10,000 ACLs at most', () => {
    const controller = new Controller();
    const many = Array.from({ length: 10_001 }, (_, i) => ({ ...acl, resourceName: `t${i}` }));
    expect(new Set(create(controller, ...many))).toEqual(new Set([ErrorCode.POLICY_VIOLATION]));
    expect(controller.image.acls.size).toBe(0);
  });
});

describe('a filter finds', () => {
  const controller = new Controller();
  create(
    controller,
    acl,
    { ...acl, resourceName: 'ord', patternType: AclPattern.prefixed },
    { ...acl, resourceName: 'orders', patternType: AclPattern.prefixed, operation: AclOperation.Write },
    { ...acl, resourceName: ACL_WILDCARD, principal: 'User:bob', host: '10.0.0.1' },
    { ...acl, resourceName: 'other', permissionType: AclPermission.deny },
  );
  const found = (filter: Partial<typeof everything> | Record<string, unknown>): string[] => {
    // Each filter runs on a copy, because DeleteAcls removes the ACLs that it returns.
    const copy = new Controller();
    create(copy, ...[...controller.image.acls.entries()].map(([, each]) => each));
    const { filterResults } = copy.request('deleteAcls', { filters: [{ ...everything, ...filter }] });
    expect(copy.image.acls.size).toBe(5 - filterResults[0]!.matchingAcls.length);
    return filterResults[0]!.matchingAcls
      .map(({ resourceName, patternType }) => `${patternType} ${resourceName}`)
      .sort();
  };

  test.each([
    ['everything', {}, ['3 *', '3 orders', '3 other', '4 ord', '4 orders']],
    ['a name of any pattern type', { resourceNameFilter: 'orders' }, ['3 orders', '4 orders']],
    [
      'all that applies to a name',
      { resourceNameFilter: 'orders', patternTypeFilter: 2 },
      ['3 *', '3 orders', '4 ord', '4 orders'],
    ],
    ['a literal name', { resourceNameFilter: 'orders', patternTypeFilter: 3 }, ['3 orders']],
    ['all prefixes', { patternTypeFilter: 4 }, ['4 ord', '4 orders']],
    ['a principal', { principalFilter: 'User:bob' }, ['3 *']],
    ['a host', { hostFilter: '10.0.0.1' }, ['3 *']],
    ['an operation', { operation: AclOperation.Write }, ['4 orders']],
    ['a permission', { permissionType: AclPermission.deny }, ['3 other']],
    ['nothing of another type', { resourceTypeFilter: AclResource.Group }, []],
  ])('%s', (_, filter, expected) => expect(found(filter)).toEqual(expected));
});

describe('ACLs of an image', () => {
  test('apply to a resource by name, by prefix and by wildcard', () => {
    const controller = new Controller();
    create(
      controller,
      acl,
      { ...acl, resourceName: 'o', patternType: AclPattern.prefixed },
      { ...acl, resourceName: 'orders-eu', patternType: AclPattern.prefixed },
      { ...acl, resourceName: ACL_WILDCARD },
      { ...acl, resourceName: 'orders', principal: 'User:bob' },
      { ...acl, resourceType: AclResource.Group },
    );
    const { acls } = controller.image;
    expect(applying(acls, AclResource.Topic, 'orders', 'User:ann')).toEqual(['*', 'o', 'orders']);
    expect(applying(acls, AclResource.Topic, 'orders-eu-1', 'User:ann')).toEqual(['*', 'o', 'orders-eu']);
    expect(applying(acls, AclResource.Group, 'orders', 'User:ann')).toEqual(['orders']);
    controller.request('deleteAcls', { filters: [{ ...everything, patternTypeFilter: AclPattern.prefixed }] });
    expect(applying(controller.image.acls, AclResource.Topic, 'orders', 'User:ann')).toEqual(['*', 'orders']);
    controller.request('deleteAcls', { filters: [everything, everything] });
    expect(controller.image.acls.patternsFor(AclResource.Topic, 'orders')).toEqual([]);
  });

  test('are in its snapshot', () => {
    const controller = new Controller();
    create(controller, acl, { ...acl, principal: 'User:bob' });
    const bytes = encodeSnapshot(recordsOfImage(controller.image), { epoch: 1, lastTimestampMs: 0, now: 0 });
    const delta = new MetadataDelta(emptyImage('EQwzzqGbRfymgv3BSpszpw'));
    for (const record of decodeSnapshot('snapshot', bytes).records) delta.add(record);
    const again = delta.apply({ offset: 1, epoch: 1 });
    expect([...again.acls.entries()]).toEqual([...controller.image.acls.entries()]);
  });
});

test('DeleteAcls compares the filter for a principal only with the ACLs of that principal', () => {
  const controller = new Controller();
  const acls = Array.from({ length: 50 }, (_, i) => ({ ...acl, principal: `User:${i}` }));
  create(controller, ...acls);
  let comparisons = 0;
  const filters = acls.map(({ principal }) => ({
    ...everything,
    principalFilter: principal,
    get operation() {
      comparisons++;
      return ANY;
    },
  }));
  const { filterResults } = controller.request('deleteAcls', { filters });
  expect(filterResults).toMatchObject(acls.map((each) => ({ matchingAcls: [each] })));
  expect(comparisons).toBeLessThan(3 * acls.length);
});
