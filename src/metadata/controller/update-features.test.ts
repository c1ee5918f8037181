import { describe, expect, test } from '@jest/globals';
import { ErrorCode } from '../../wire/index.ts';
import { ConfigResourceType } from '../configs.ts';
import { ELIGIBLE_LEADER_REPLICAS_VERSION, isMetadataChanged, METADATA_VERSION } from '../features.ts';
import { Controller } from './controller-fixture.ts';

const ELR = ELIGIBLE_LEADER_REPLICAS_VERSION;
const [UPGRADE, SAFE, UNSAFE] = [1, 2, 3];

function update(
  controller: Controller,
  wishes: readonly (readonly [feature: string, level: number, upgradeType?: number])[],
  validateOnly = false,
) {
  return controller.request('updateFeatures', {
    timeoutMs: 1000,
    validateOnly,
    featureUpdates: wishes.map(([feature, maxVersionLevel, upgradeType = UPGRADE]) => ({
      feature,
      maxVersionLevel,
      upgradeType,
      allowDowngrade: false,
    })),
  });
}

describe('UpdateFeatures returns the results of Apache Kafka 4.3', () => {
  const { NONE, INVALID_UPDATE_VERSION: INVALID } = ErrorCode;
  test.each([
    ['the current level', METADATA_VERSION, 33, UPGRADE, NONE],
    ['a level too high', METADATA_VERSION, 34, UPGRADE, INVALID],
    ['a level too low', METADATA_VERSION, 6, SAFE, INVALID],
    ['a lower level as an upgrade', METADATA_VERSION, 29, UPGRADE, INVALID],
    ['a level with fewer record types as a safe downgrade', METADATA_VERSION, 29, SAFE, INVALID],
    ['a level with fewer record types as an unsafe downgrade', METADATA_VERSION, 29, UNSAFE, INVALID],
    ['level 0 as an upgrade', ELR, 0, UPGRADE, INVALID],
    ['level 0 as a safe downgrade', ELR, 0, SAFE, NONE],
    ['level 0 as an unsafe downgrade', ELR, 0, UNSAFE, NONE],
    ['a negative level', ELR, -1, SAFE, INVALID],
    ['an unknown upgrade type', ELR, 1, 0, INVALID],
    ['an unknown feature', 'no.such.feature', 1, UPGRADE, INVALID],
    ['an unknown feature at level 0', 'no.such.feature', 0, UPGRADE, INVALID],
    ['the current kraft.version', 'kraft.version', 0, UPGRADE, NONE],
    ['another kraft.version', 'kraft.version', 1, UPGRADE, INVALID],
  ])('for %s', (_what, feature, level, upgradeType, errorCode) => {
    const controller = new Controller();
    const { features } = controller.image;
    expect(update(controller, [[feature, level, upgradeType]]).errorCode).toBe(errorCode);
    if (errorCode !== NONE) expect(controller.image.features).toEqual(features);
  });

  test('returns a result for each feature on success, and none on failure', () => {
    const controller = new Controller();
    const good = update(controller, [
      [METADATA_VERSION, 33],
      [ELR, 1],
    ]);
    expect(good.results?.map(({ feature, errorCode }) => [feature, errorCode])).toEqual([
      [METADATA_VERSION, NONE],
      [ELR, NONE],
    ]);
    const bad = update(controller, [
      [ELR, 0, SAFE],
      ['no.such.feature', 1],
    ]);
    expect([bad.errorCode, bad.results]).toEqual([INVALID, undefined]);
    expect(controller.image.features.get(ELR)).toBe(1);
  });

  test('writes nothing with validateOnly', () => {
    const controller = new Controller();
    const before = controller.log.length;
    expect(update(controller, [[ELR, 0, SAFE]], true).errorCode).toBe(NONE);
    expect(update(controller, [[ELR, 0, UPGRADE]], true).errorCode).toBe(INVALID);
    expect(controller.log).toHaveLength(before);
  });
});

test('a feature at level 0 is not finalized', () => {
  const controller = new Controller();
  update(controller, [[ELR, 0, SAFE]]);
  expect(controller.image.features.has(ELR)).toBe(false);
  update(controller, [[ELR, 1]]);
  expect(controller.image.features.get(ELR)).toBe(1);
});

test('with eligible leader replicas, min.insync.replicas is cluster-wide only', () => {
  const controller = new Controller({ 'min.insync.replicas': '2' });
  const { broker } = ConfigResourceType;
  const minimum = (name: string): string | undefined =>
    controller.image.configs.of(broker, name).get('min.insync.replicas');
  update(controller, [[ELR, 0, SAFE]]);
  // Without the feature, each broker can have its own value.
  controller.alter(broker, '', 'min.insync.replicas', 1, null);
  controller.alter(broker, '1', 'min.insync.replicas', 0, '3');
  expect([minimum(''), minimum('1')]).toEqual([undefined, '3']);
  update(controller, [[ELR, 1]]);
  expect([minimum(''), minimum('1')]).toEqual(['2', undefined]);
});

test('metadata.version can be downgraded to a level with the same record types', () => {
  expect(isMetadataChanged(29, 24)).toBe(false);
  expect(isMetadataChanged(30, 29)).toBe(true);
  expect(isMetadataChanged(24, 22)).toBe(true);
});
