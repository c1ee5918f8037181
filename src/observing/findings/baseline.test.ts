import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import type { Finding, FindingKind } from '../api/index.ts';
import { notAccepted, readBaseline, updateBaseline } from './baseline.ts';
import { listFindings } from './describing.ts';

const folder = mkdtempSync(join(tmpdir(), 'ottla-baseline-'));
const path = join(folder, 'baseline.json');
afterAll(() => rmSync(folder, { recursive: true }));

const finding = (id: string, topic?: string, kind: FindingKind = 'unsafe-acks'): Finding => ({
  kind,
  severity: 'warning',
  message: `It writes to ${topic}.`,
  fix: 'Set acks=all.',
  count: 2,
  at: null,
  client: { id, library: '' },
  evidence: { ...(topic !== undefined && { topic }), offsets: [], requests: [] },
});

function baselineOf(...runs: Finding[][]): ReturnType<typeof readBaseline> {
  rmSync(path, { force: true });
  for (const findings of runs) updateBaseline(path, readBaseline(path, true), findings);
  return readBaseline(path, false);
}

test('one mistake of one client is one finding, with its topics and a count', () => {
  const text = listFindings([finding('shop-1', 'a'), finding('shop-2', 'b'), finding('billing', 'a')]);
  expect(text).toMatch(
    /^2 findings [^]*"shop-1", 4 times\n.*\n {2}The same for 2 topics: a, b\n[^]*"billing", 2 times/,
  );
});

test.each([
  ['test-3f2b8c1e-9a4d-4e6f-8b7a-1c2d3e4f5a6b', 'test-aaaaaaaa-bbbb-4ccc-8ddd-eeeeeeeeeeee'],
  ['3f2b8c1e-9a4d-4e6f-8b7a-1c2d3e4f5a6b', '0d9e7c55-1b2a-4c3d-9e8f-7a6b5c4d3e2f'],
  ['kafka-go-0a1b2c3d4e5f6071', 'kafka-go-deadbeefdeadbeef'],
  ['topic1767225600000', 'topic1767225699999'],
  ['test_send_xKqZpLmWtR', 'test_send_abcdefghij'],
  ['orders-9f8e7d6c5b4a39281706-4711', 'orders-00112233445566778899-98'],
])('the baseline for %s accepts %s in a later run', (first, later) => {
  const baseline = baselineOf([finding(first, first)]);
  expect(notAccepted(baseline, [finding(later, later)])).toEqual([]);
  expect(notAccepted(baseline, [finding(first, 'orders'), finding('shop', first)])).toHaveLength(2);
});

test('another kind, client or topic is a new finding', () => {
  const baseline = baselineOf([finding('producer-1', 'orders-v2'), finding('shop', 'orderEvents')]);
  const others = [
    finding('producer-1', 'orders-v2', 'lost-write'),
    finding('shop', 'orders-v2'),
    finding('producer-1', 'orders-v3'),
    finding('shop', 'paymentEvents'),
    finding('shop'),
  ];
  expect(notAccepted(baseline, [finding('producer-7', 'orders-v2'), ...others])).toEqual(others);
});

test('a second update of the baseline generalizes a random name that looks like a word, and keeps the other entries', () => {
  const baseline = baselineOf([finding('shop', 'test-qzkxw'), finding('old', 'a')], [finding('shop', 'test-hbvmp')]);
  expect(baseline).toEqual([
    { kind: 'unsafe-acks', client: 'old', topics: ['a'] },
    { kind: 'unsafe-acks', client: 'shop', topics: ['test-*'] },
  ]);
});

test('a baseline cannot accept the finding that nothing was checked', () => {
  const unchecked = { ...finding('', undefined, 'incomplete'), client: null };
  expect(notAccepted(baselineOf([unchecked]), [unchecked])).toEqual([unchecked]);
});

test.each([
  ['{"accepted": [{"kind": "unsafe-ack"}]}', /unsafe-acks/],
  ['{"accepted": [{"kind": "unsafe-acks", "topic": "a"}]}', /topics/],
  ['<<<<<<< HEAD', /baseline.json/],
])('%s is refused', (text, message) => {
  writeFileSync(path, text);
  expect(() => readBaseline(path, true)).toThrow(message);
});
