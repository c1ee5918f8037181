import { expect, test } from '@jest/globals';
import { FileError, MemoryFileSystem, SeededRandom, silentLogger } from '../../base/index.ts';
import { batchesOf, FIELD } from '../../wire/records/index.ts';
import { writeCleanShutdown } from '../directories/clean-shutdown.ts';
import { append, LogFixture } from '../log-fixture.ts';
import type { PartitionLog } from '../partition-log.ts';
import { fileIn, fileName, SEGMENT_SUFFIXES, SUFFIX } from '../segments/file-names.ts';
import { repair, verifyDirectory, type Finding } from './index.ts';

const PER_SEGMENT = 12;
const STEPS = 60;

/** Appends interleaved transactions of three producers, and ends all of them. */
function interleave(kit: LogFixture, log: PartitionLog, random: SeededRandom, rolls: boolean): void {
  const producers = [0, 1, 2].map((id) => ({ producerId: log.logEndOffset + id, baseSequence: 0, isOpen: false }));
  const end = (producerId: number): unknown =>
    append(log, kit.marker(producerId, 0, random.chance(50) ? 'COMMIT' : 'ABORT'), 0, 'coordinator');
  for (let step = 0; step < STEPS; step++) {
    if (rolls && step % PER_SEGMENT === 0) log.roll();
    const producer = producers[random.below(3)]!;
    const { producerId } = producer;
    producer.isOpen = !producer.isOpen || random.chance(50);
    const input = { producerId, producerEpoch: 0, isTransactional: true };
    if (producer.isOpen) append(log, kit.batch(['x'], { ...input, baseSequence: producer.baseSequence++ }));
    else end(producerId);
  }
  for (const { producerId, isOpen } of producers) if (isOpen) end(producerId);
}

function transactions(random: SeededRandom, fs = new MemoryFileSystem()): LogFixture {
  const kit = new LogFixture(fs);
  const log = kit.open();
  interleave(kit, log, random, true);
  log.close();
  writeCleanShutdown(kit.fs, '/data', 1);
  return kit;
}

function committedOffsets(log: PartitionLog): number[] {
  log.setHighWatermark(log.logEndOffset);
  expect(log.lastStableOffset).toBe(log.logEndOffset);
  const offsets = [...log.batches(0)]
    .filter(
      ({ isControl, producerId, baseOffset }) =>
        !isControl &&
        !log.abortedTransactions(baseOffset, baseOffset + 1).some((each) => each.producerId === producerId),
    )
    .map(({ baseOffset }) => baseOffset);
  log.close();
  return offsets;
}

function findings({ fs }: LogFixture): Finding[] {
  const found: Finding[] = [];
  Array.from(verifyDirectory(fs, '/data', (finding) => found.push(finding)));
  return found;
}

function repairAll(kit: LogFixture, random: SeededRandom): string {
  const { fs, clock } = kit;
  const options = { fs, clock, random, logger: silentLogger, directory: '/data', damagedDirectory: '/damaged' };
  const repairs = repair(findings(kit), options);
  expect(findings(kit)).toEqual([]);
  return repairs.map(({ done }) => done).join('\n');
}

/** Returns the offsets of the committed batches that stay intact. */
function damageBatches(kit: LogFixture, random: SeededRandom): number[] {
  const committed = new Set(committedOffsets(kit.open()));
  for (let baseOffset = 0; baseOffset < STEPS; baseOffset += PER_SEGMENT) {
    const path = fileIn(kit.directory, fileName(baseOffset, SUFFIX.log));
    const bytes = Buffer.from(kit.fs.readFile(path));
    for (const batch of [...batchesOf(bytes)].filter(() => random.chance(15))) {
      bytes[batch.at + FIELD.records]! ^= 1;
      committed.delete(batch.baseOffset);
    }
    kit.fs.replaceFile(path, bytes);
  }
  return [...committed];
}

test('a repair of damaged batches keeps the result of each transaction', () => {
  for (let seed = 1; seed <= 100; seed++) {
    const random = new SeededRandom(seed);
    const kit = transactions(random);
    const committed = damageBatches(kit, random);
    repairAll(kit, random);
    expect([seed, committedOffsets(kit.open())]).toEqual([seed, committed]);
  }
});

function deleteThirdSegment(kit: LogFixture): void {
  for (const suffix of SEGMENT_SUFFIXES) kit.fs.remove(fileIn(kit.directory, fileName(2 * PER_SEGMENT, suffix)));
  kit.fs.replaceFile('/data/gapless-offset-checkpoint', '0\n1\norders 0 0\n');
  kit.fs.remove('/data/.kafka_cleanshutdown');
}

test.each(['afterKill', 'afterPowerLoss'] as const)('a repair that is repeated %s has the same results', (after) => {
  for (let seed = 1; seed <= 8; seed++) {
    const random = new SeededRandom(seed);
    const written = new MemoryFileSystem({ simulateCrashes: true });
    damageBatches(transactions(random, written), random);
    if (seed % 2 === 0) deleteThirdSegment(new LogFixture(written));
    const results = (disk: MemoryFileSystem): number[] => {
      const kit = new LogFixture(disk);
      repairAll(kit, random);
      disk.fault = undefined;
      return committedOffsets(kit.open());
    };
    const [fs, interrupted] = [written.copy(), new Array<MemoryFileSystem>()];
    fs.fault = () => void (random.chance(3) && interrupted.push(fs[after](random)));
    const committed = results(fs);
    expect(interrupted.some((each) => each.info('/data/ottla-repair.unfinished') !== undefined)).toBe(true);
    for (const each of interrupted) expect([seed, results(each)]).toEqual([seed, committed]);
  }
});

test('the verification after an interrupted repair names the transactions that it has aborted', () => {
  const [random, fs] = [new SeededRandom(2), new MemoryFileSystem()];
  const kit = transactions(random, fs);
  deleteThirdSegment(kit);
  fs.fault = (operation, path) => {
    if (operation === 'remove' && path.endsWith(SUFFIX.snapshot)) throw new FileError('EIO', operation, path);
  };
  expect(() => repairAll(kit, random)).toThrow('EIO');
  expect(
    findings(kit)
      .map(({ problem }) => problem)
      .join(),
  ).toContain('is aborted, because its result is unknown');
});

test('a repair waits until a whole log can be verified, and then keeps its intact batches', () => {
  const [random, fs] = [new SeededRandom(4), new MemoryFileSystem()];
  const kit = transactions(random, fs);
  const committed = damageBatches(kit, random);
  const unreadable = fileIn(kit.directory, fileName(2 * PER_SEGMENT, SUFFIX.offsetIndex));
  fs.fault = (operation, path) => {
    if (path !== unreadable) return;
    if (operation === 'remove') fs.fault = undefined;
    else if (operation === 'read') throw new FileError('EIO', operation, path);
  };
  expect(() => repairAll(kit, random)).toThrow('cannot be repaired until this file is readable or removed');
  fs.remove(unreadable);
  repairAll(kit, random);
  expect(committedOffsets(kit.open())).toEqual(committed);
});

test.each(['a new segment', 'a reopened segment'])(
  'after a crash, a repair restores the abort markers of %s',
  (kind) => {
    for (let seed = 1; seed <= 30; seed++) {
      const written = (): [LogFixture, PartitionLog] => {
        const random = new SeededRandom(seed);
        const kit = kind === 'a new segment' ? new LogFixture() : transactions(random);
        const log = kit.open();
        interleave(kit, log, random, false);
        append(log, kit.batch(['last']));
        kit.endTurn();
        return [kit, log];
      };
      const [kit, log] = written();
      const markers = log.abortedTransactions(0, log.logEndOffset).map(({ lastOffset }) => lastOffset);
      const path = fileIn(kit.directory, fileName(log.segmentSizes.at(-1)![0], SUFFIX.log));
      kit.kill(log);
      kit.fs.remove('/data/.kafka_cleanshutdown');
      const bytes = Buffer.from(kit.fs.readFile(path));
      for (const batch of [...batchesOf(bytes)]) if (markers.includes(batch.baseOffset)) batch.bytes.fill(0xff);
      kit.fs.replaceFile(path, bytes);
      const index = path.replace(SUFFIX.log, SUFFIX.transactionIndex);
      const tornEntry = Buffer.alloc(seed % 2);
      kit.fs.replaceFile(index, Buffer.concat([kit.fs.readFile(index), tornEntry]));
      repairAll(kit, new SeededRandom(seed));
      expect([seed, committedOffsets(kit.open())]).toEqual([seed, committedOffsets(written()[1])]);
    }
  },
);

test('the repair of a deleted segment makes no aborted record visible, and names the transactions that it aborts', () => {
  for (let seed = 1; seed <= 20; seed++) {
    const random = new SeededRandom(seed);
    const kit = transactions(random);
    const committed = committedOffsets(kit.open());
    deleteThirdSegment(kit);
    // Unrelated damage in the segment before must not make its index count for the gap.
    const before = fileIn(kit.directory, fileName(PER_SEGMENT, SUFFIX.log));
    kit.fs.replaceFile(before, Buffer.concat([Buffer.from('damage'), kit.fs.readFile(before)]));
    const isNamed = repairAll(kit, random).includes('its result is unknown');
    const after = committedOffsets(kit.open());
    expect(committed).toEqual(expect.arrayContaining(after));
    const hidden = committed.filter((offset) => !after.includes(offset) && Math.floor(offset / PER_SEGMENT) !== 2);
    expect([seed, isNamed || hidden.length === 0]).toEqual([seed, true]);
    expect(hidden.filter((offset) => offset >= 2 * PER_SEGMENT)).toEqual([]);
  }
});

test.each([
  ['damaged', 1],
  ['missing', 78],
])('a repair warns if no snapshot shows whether a %s batch was a marker', (how, lostBytes) => {
  const kit = new LogFixture();
  const log = kit.open();
  append(log, kit.batch(['x'], { producerId: 5, producerEpoch: 0, baseSequence: 0, isTransactional: true }));
  append(log, kit.marker(5, 0, 'COMMIT'), 0, 'coordinator');
  kit.endTurn();
  kit.kill(log);
  const path = fileIn(kit.directory, fileName(0, SUFFIX.log));
  kit.fs.replaceFile(path, kit.fs.readFile(path).subarray(0, -lostBytes));
  if (how === 'missing') kit.fs.replaceFile('/data/recovery-point-offset-checkpoint', '0\n1\norders 0 2\n');
  expect(repairAll(kit, new SeededRandom(1))).toContain('producer 5 may have lost a marker');
});

test.each(['deleted', 'damaged'])(
  'a lost abort marker whose index is %s stays an abort, also if the log is read before the repair',
  (how) => {
    const kit = new LogFixture();
    const log = kit.open();
    append(log, kit.batch(['x'], { producerId: 5, producerEpoch: 0, baseSequence: 0, isTransactional: true }));
    const { sizeInBytes } = log;
    kit.clock.advance(1);
    append(log, kit.marker(5, 0, 'ABORT'), 0, 'coordinator');
    log.roll();
    append(log, kit.batch(['y']));
    log.close();
    writeCleanShutdown(kit.fs, '/data', 1);
    const pathOf = (suffix: string): string => fileIn(kit.directory, fileName(0, suffix));
    kit.fs.replaceFile(pathOf(SUFFIX.log), kit.fs.readFile(pathOf(SUFFIX.log)).subarray(0, sizeInBytes));
    if (how === 'deleted') kit.fs.remove(pathOf(SUFFIX.transactionIndex));
    else kit.fs.replaceFile(pathOf(SUFFIX.transactionIndex), 'damage');
    const reopened = kit.open();
    expect(() => reopened.abortedTransactions(0, 0)).toThrow('shorter than its indexes');
    reopened.close();
    expect(repairAll(kit, new SeededRandom(1))).toContain('its result is unknown');
    expect(committedOffsets(kit.open())).toEqual([2]);
  },
);
