import { join } from 'node:path';
import { beforeAll, describe, expect, test } from '@jest/globals';
import { SeededRandom } from '../base/index.ts';
import { COMPRESSION_TYPES, prepareCompression, type CompressionType } from '../wire/records/index.ts';
import { legacyBytes, type LegacyMessage } from '../wire/records/build-legacy.ts';
import { CleanerFixture, contents } from './compaction/cleaner-fixture.ts';
import { dumpFile, verifyDirectory, type Finding } from './inspection/index.ts';
import { append, LogFixture } from './log-fixture.ts';

const LEGACY_TYPES: readonly CompressionType[] = ['none', 'gzip', 'snappy', 'lz4'];
const FIRST_MS = 1_400_000_000_000;

/** A segment as written by brokers before 0.11: batches of magic 0 and 1 with all their compression types. */
function oldSegment(seed: number): { bytes: Buffer; messages: LegacyMessage[]; batches: number } {
  const random = new SeededRandom(seed);
  const parts: Buffer[] = [];
  const messages: LegacyMessage[] = [];
  let batches = 0;
  for (let step = 0; step < 60; step++) {
    const magic = step < 30 ? 0 : 1;
    const type = random.pick(LEGACY_TYPES);
    const some = Array.from({ length: 1 + random.below(4) }, (_, i) => ({
      offset: messages.length + i,
      timestampMs: magic === 0 ? -1 : FIRST_MS + (messages.length + i) * 10,
      key: Buffer.from(`k${random.below(9)}`),
      value: random.chance(10) ? null : Buffer.from(`v${messages.length + i}`),
    }));
    parts.push(legacyBytes(magic, some, type));
    messages.push(...some);
    batches += type === 'none' ? some.length : 1;
  }
  return { bytes: Buffer.concat(parts), messages, batches };
}

const SEGMENT = '00000000000000000000.log';

beforeAll(async () => {
  for (const type of COMPRESSION_TYPES) await prepareCompression(type);
});

describe.each([1, 2, 3])('a segment with batches of magic 0 and 1, seed %i', (seed) => {
  const { bytes, messages, batches } = oldSegment(seed);

  function withOldSegment(): LogFixture {
    const kit = new LogFixture();
    kit.fs.makeDirectory(kit.directory);
    kit.fs.replaceFile(join(kit.directory, SEGMENT), bytes);
    return kit;
  }

  test('is served unchanged, after a clean shutdown and after a crash', () => {
    for (const cleanShutdown of [true, false]) {
      const kit = withOldSegment();
      const log = kit.open({ indexIntervalBytes: 200 }, { cleanShutdown });
      expect(log.logEndOffset).toBe(messages.length);
      const plan = log.plan({ from: 0, maxBytes: 1 << 20, upTo: Infinity, minOneBatch: true });
      if (plan.kind === 'refused') throw new Error(`refused: ${plan.errorCode}`);
      expect(log.read(plan).equals(bytes)).toBe(true);
      append(log, kit.batch(['new']));
      kit.endTurn();
      log.close();
      const again = kit.open();
      expect(again.logEndOffset).toBe(messages.length + 1);
      again.close();
    }
  });

  test('is read from the batch that contains the offset', () => {
    const log = withOldSegment().open({ indexIntervalBytes: 200 }, { cleanShutdown: false });
    for (const { offset } of messages) {
      const plan = log.plan({ from: offset, maxBytes: 1, upTo: Infinity, minOneBatch: true });
      if (plan.kind === 'refused') throw new Error(`refused: ${plan.errorCode}`);
      const [first] = plan.parts;
      const last = bytes.readBigInt64BE(first?.position);
      expect(Number(last)).toBeGreaterThanOrEqual(offset);
      expect(Number(last) - offset).toBeLessThan(4);
    }
    log.close();
  });

  test('is searched by timestamp, if its batches have timestamps', async () => {
    const kit = withOldSegment();
    const log = kit.open({ indexIntervalBytes: 200 }, { cleanShutdown: false });
    const timed = messages.filter(({ timestampMs }) => timestampMs >= 0);
    for (const { offset, timestampMs } of timed) {
      const found = await kit.settled(log.offsetForTimestamp(timestampMs - 5));
      expect(found).toEqual({ offset, timestampMs, leaderEpoch: -1 });
    }
    log.close();
  });

  test('is verified without findings, and can be dumped', () => {
    const kit = withOldSegment();
    kit.open({ indexIntervalBytes: 200 }, { cleanShutdown: false }).close();
    const findings: Finding[] = [];
    for (const _ of verifyDirectory(kit.fs, '/data', (finding) => findings.push(finding)));
    expect(findings).toEqual([]);
    const items = [...dumpFile(join(kit.directory, SEGMENT), { fs: kit.fs, withRecords: true, decode: undefined })];
    expect(items.filter(({ kind }) => kind === 'record')).toEqual(
      messages.map((each) => ({ kind: 'record', ...each })),
    );
    const dumped = items.filter(({ kind }) => kind === 'batch');
    expect(dumped).toHaveLength(batches);
    expect(dumped.reduce((sum, { records }) => sum + Number(records), 0)).toBe(messages.length);
  });

  test('shows only one batch as damaged in a dump after a flipped bit', () => {
    const kit = withOldSegment();
    const damaged = Buffer.from(bytes);
    damaged[20] = (damaged[20] as number) ^ 1;
    kit.fs.replaceFile(join(kit.directory, SEGMENT), damaged);
    const items = [...dumpFile(join(kit.directory, SEGMENT), { fs: kit.fs, withRecords: false, decode: undefined })];
    expect(items.filter(({ kind }) => kind === 'damage')).toHaveLength(1);
    expect(items.filter(({ kind }) => kind === 'batch')).toHaveLength(batches - 1);
  });

  test('is compacted into batches of magic 2', async () => {
    const kit = new CleanerFixture();
    kit.fs.makeDirectory('/data/orders-0');
    kit.fs.replaceFile(join('/data/orders-0', SEGMENT), bytes);
    const log = kit.open({ segmentBytes: 1 << 20 });
    kit.roll(log);
    await kit.clean();
    const latest = new Map(messages.map((each) => [String(each.key), each]));
    const expected = [...latest.values()]
      .sort((a, b) => a.offset - b.offset)
      .map(({ offset, key, value }) => `${offset} ${String(key)}${value === null ? '' : `=${String(value)}`}`);
    expect(contents(log)).toEqual(expected);
    expect([...log.batches(0)].every(({ magic }) => magic === 2)).toBe(true);
    expect(log.logEndOffset).toBe(messages.length + 1);
  });
});
