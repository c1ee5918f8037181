import { expect, test } from '@jest/globals';
import type { ConfigEntry } from '../../../client/index.ts';
import { configSource } from '../../../config/index.ts';
import { linesOf, Omissions } from '../omissions.ts';
import { clonedConfigs } from './topic-configs.ts';

const USUAL = { 'cleanup.policy': 'delete', 'retention.ms': '604800000', 'retention.bytes': '-1' };

function cloned(own: Record<string, string>, inherited: Record<string, string> = {}, keepsRecords = false) {
  const entries = Object.entries({ ...USUAL, ...inherited, ...own }).map(
    ([name, value]) =>
      ({ name, value, configSource: name in own ? configSource.topic : configSource.default }) as ConfigEntry,
  );
  const omissions = new Omissions();
  const configs = clonedConfigs(entries, { name: 'orders', replicas: 1, brokers: 1, keepsRecords }, omissions);
  return { configs, missing: linesOf(omissions.missing) };
}

test('a topic gets its own configs, and the inherited ones that differ from the defaults', () => {
  expect(cloned({ 'segment.ms': '604800000' }, { 'retention.ms': '5', 'flush.ms': '9223372036854775807' })).toEqual({
    configs: { 'segment.ms': '604800000', 'retention.ms': '5' },
    missing: [expect.stringMatching(/new topics will not get.*: retention.ms=5$/)],
  });
});

test("a vendor's config is named if somebody has set it", () => {
  expect(cloned({ 'confluent.tier.enable': 'true' }, { 'message.format.version': '2.8-IV1' })).toEqual({
    configs: {},
    missing: ['confluent.tier.enable=true, which Ottla does not know: orders'],
  });
});

test.each([{ 'retention.ms': '-5' }, { 'cleanup.policy': 'archive' }])(
  'with the unusable %j, nothing expires',
  (own) => {
    expect(cloned(own)).toMatchObject({
      configs: { 'retention.ms': '-1' },
      missing: [expect.stringContaining('does not accept')],
    });
  },
);

test('the limit of timestamps of older releases becomes both current ones', () => {
  expect(cloned({}, { 'message.timestamp.difference.max.ms': '7' }).configs).toEqual({
    'message.timestamp.before.max.ms': '7',
    'message.timestamp.after.max.ms': '7',
  });
});

test.each([{ 'delete.retention.ms': '-1' }, {}])('tombstones stay if the source shows %j for them', (inherited) => {
  expect(cloned({ 'cleanup.policy': 'compact' }, inherited).configs['delete.retention.ms']).toBe('3153600000000');
});

test('min.insync.replicas is at most the number of replicas', () => {
  expect(cloned({ 'min.insync.replicas': '2' })).toEqual({
    configs: { 'min.insync.replicas': '1' },
    missing: ['min.insync.replicas is lowered to 1: orders'],
  });
});

test('--keep-records also stops compaction', () => {
  expect(cloned({ 'cleanup.policy': 'compact', 'max.compaction.lag.ms': '5' }, {}, true).configs).toMatchObject({
    'min.compaction.lag.ms': '9223372036854775807',
    'max.compaction.lag.ms': '9223372036854775807',
  });
});
