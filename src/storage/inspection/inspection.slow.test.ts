import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { SeededRandom, silentLogger } from '../../base/index.ts';
import { buildBatch } from '../../wire/records/index.ts';
import { wasStoppedCleanly, writeCleanShutdown } from '../directories/clean-shutdown.ts';
import { append, LogFixture, read, values } from '../log-fixture.ts';
import { dumpFile, repair, verifyDirectory, type Finding } from './index.ts';

const FOLDER = '/data';
const DAMAGED = '/data.damaged';

/** A closed log of several segments with an idempotent producer, an aborted transaction and three leader epochs. */
function closedLog(): LogFixture {
  const kit = new LogFixture();
  const log = kit.open({ segmentBytes: 700, indexIntervalBytes: 100 });
  for (let step = 0; step < 20; step++) {
    kit.clock.advance(10);
    const producer = { producerId: 7, producerEpoch: 0, baseSequence: step * 2 };
    append(log, kit.batch([`${step}.0`, `${step}.1`], producer), Math.floor(step / 8));
    kit.endTurn();
  }
  append(log, kit.batch(['undone'], { producerId: 8, producerEpoch: 0, baseSequence: 0, isTransactional: true }), 2);
  append(log, kit.marker(8, 0, 'ABORT'), 2, 'coordinator');
  kit.endTurn();
  log.close();
  writeCleanShutdown(kit.fs, FOLDER, 1);
  return kit;
}

function findings({ fs }: LogFixture): Finding[] {
  const found: Finding[] = [];
  for (const bytes of verifyDirectory(fs, FOLDER, (finding) => found.push(finding))) expect(bytes).toBeGreaterThan(0);
  return found;
}

function repairAll(kit: LogFixture): string[] {
  const { fs, clock } = kit;
  const environment = { fs, clock, random: new SeededRandom(1), logger: silentLogger };
  return repair(findings(kit), { ...environment, directory: FOLDER, damagedDirectory: DAMAGED }).map(
    ({ done }) => done,
  );
}

function kept(kit: LogFixture): string[] {
  const log = kit.open({}, { cleanShutdown: wasStoppedCleanly(kit.fs, FOLDER) });
  const all = values(read(log)).filter((value) => /^[\du]/.test(value));
  log.close();
  return all;
}

function names({ fs, directory }: LogFixture, suffix: string): string[] {
  return fs.list(directory).filter((name) => name.endsWith(suffix));
}

function flip(kit: LogFixture, name: string, at: number): string {
  const path = join(kit.directory, name);
  const bytes = Buffer.from(kit.fs.readFile(path));
  bytes[at] = (bytes[at] as number) ^ 0x10;
  kit.fs.replaceFile(path, bytes);
  return path;
}

/** Appends zeros like release 0.1.0 to a fast-growing log. */
function appendZeros(kit: LogFixture, name: string): { path: string; position: number } {
  const path = join(kit.directory, name);
  const file = kit.fs.open(path);
  const position = file.size();
  file.write([Buffer.alloc(1_000)], position);
  file.close();
  return { path, position };
}

describe('a valid log directory', () => {
  test('has no findings', () => {
    const kit = closedLog();
    expect(names(kit, '.log').length).toBeGreaterThan(2);
    expect(names(kit, '.txnindex')).toHaveLength(1);
    expect(findings(kit)).toEqual([]);
  });

  test('has no findings after an unclean shutdown either, where recovery will repair the files', () => {
    const kit = closedLog();
    kit.fs.remove(join(FOLDER, '.kafka_cleanshutdown'));
    kit.fs.remove(join(kit.directory, 'leader-epoch-checkpoint'));
    expect(findings(kit)).toEqual([]);
  });
});

test('a repair that cuts out the last batch of a segment keeps the later segments', () => {
  const kit = closedLog();
  const before = kept(kit);
  const [first = ''] = names(kit, '.log');
  flip(kit, first, kit.fs.readFile(join(kit.directory, first)).length - 1);
  repairAll(kit);
  expect(kept(kit)).toHaveLength(before.length - 2);
});

test('a repair that leaves an empty segment after a gap leaves no finding', () => {
  const kit = closedLog();
  for (const name of names(kit, '.log').slice(-2)) kit.fs.replaceFile(join(kit.directory, name), Buffer.alloc(70, 1));
  repairAll(kit);
  expect(findings(kit)).toEqual([]);
});

describe('zeros after the last batch', () => {
  test('are valid at the end of a log', () => {
    const kit = closedLog();
    const name = names(kit, '.log').at(-1) as string;
    const { position } = appendZeros(kit, name);
    expect(findings(kit)).toEqual([]);
    expect(
      [...dumpFile(join(kit.directory, name), { fs: kit.fs, withRecords: false, decode: undefined })].at(-1),
    ).toEqual({ kind: 'zeros', position, bytes: 1_000 });
  });

  test('are damage if another segment follows, and are removed in a repair', () => {
    const kit = closedLog();
    const [first = '', ...rest] = names(kit, '.log');
    const { path, position } = appendZeros(kit, first);
    expect(findings(kit)).toEqual([expect.objectContaining({ path, position, remedy: 'cut out' })]);
    const last = rest.at(-1) as string;
    appendZeros(kit, last);
    flip(kit, last, 70);
    repairAll(kit);
    expect(findings(kit)).toEqual([]);
    expect(kit.fs.info(join(kit.directory, last))?.size).toBeLessThan(1_000);
  });
});

describe('a damaged batch', () => {
  test('is found after any of its bytes was flipped', () => {
    const kit = closedLog();
    const [, name = ''] = names(kit, '.log');
    const good = kit.fs.readFile(join(kit.directory, name));
    for (let at = 0; at < good.length; at++) {
      const path = flip(kit, name, at);
      const damage = findings(kit).filter((finding) => finding.path === path && finding.remedy === 'cut out');
      // The CRC of a batch does not cover its leader epoch, which is compared with the checkpoint.
      const isEpoch = findings(kit).some((finding) => finding.path.endsWith('leader-epoch-checkpoint'));
      expect(damage.length > 0 || isEpoch).toBe(true);
      for (const { position = Infinity } of damage) expect(position).toBeLessThanOrEqual(at);
      kit.fs.replaceFile(path, good);
    }
  });

  test('is removed and saved, and the batches after it are kept', () => {
    const kit = closedLog();
    const before = kept(kit);
    writeCleanShutdown(kit.fs, FOLDER, 1);
    const [, name = ''] = names(kit, '.log');
    const size = kit.fs.info(join(kit.directory, name))?.size ?? 0;
    flip(kit, name, 70);
    expect(repairAll(kit)).toEqual(
      expect.arrayContaining([expect.stringMatching(/^cut \d+ bytes out at position 0, kept/)]),
    );
    expect(findings(kit)).toEqual([]);
    const after = kept(kit);
    expect(before.filter((value) => !after.includes(value))).toHaveLength(2);
    expect(after).toEqual(before.filter((value) => after.includes(value)));
    const [saved = ''] = kit.fs.list(join(DAMAGED, 'orders-0'));
    const lost = kit.fs.info(join(DAMAGED, 'orders-0', saved))?.size ?? 0;
    expect((kit.fs.info(join(kit.directory, name))?.size ?? 0) + lost).toBe(size);
  });

  test('with an invalid length does not hide the batches after it', () => {
    const kit = closedLog();
    const before = kept(kit);
    writeCleanShutdown(kit.fs, FOLDER, 1);
    flip(kit, names(kit, '.log')[0] ?? '', 9);
    repairAll(kit);
    expect(kept(kit)).toHaveLength(before.length - 2);
  });

  test('in the metadata log is reported but not repaired', () => {
    const kit = closedLog();
    kit.fs.rename(kit.directory, join(FOLDER, '__cluster_metadata-0'));
    const path = join(FOLDER, '__cluster_metadata-0', '00000000000000000000.log');
    const bytes = Buffer.from(kit.fs.readFile(path));
    bytes[70] = (bytes[70] as number) ^ 1;
    kit.fs.replaceFile(path, bytes);
    expect(findings(kit).map((finding) => finding.path)).toContain(path);
    expect(repairAll(kit)).toEqual([]);
    expect(kit.fs.readFile(path)).toEqual(bytes);
  });
});

describe('a file derived from the batches', () => {
  test.each([
    ['.index', 1],
    ['.timeindex', 2],
    ['.txnindex', 9],
    ['.snapshot', 30],
  ])('%s is reported if it does not match them, and is rebuilt', (suffix, at) => {
    const kit = closedLog();
    const before = kept(kit);
    writeCleanShutdown(kit.fs, FOLDER, 1);
    const path = flip(kit, names(kit, suffix).at(-1) ?? '', at);
    expect(findings(kit)).toEqual([expect.objectContaining({ path, remedy: 'rebuild' })]);
    expect(repairAll(kit)).toEqual(['rebuilt']);
    expect(findings(kit)).toEqual([]);
    expect(kept(kit)).toEqual(before);
  });

  test('leader epochs are compared with those of the batches', () => {
    const kit = closedLog();
    const path = join(kit.directory, 'leader-epoch-checkpoint');
    kit.fs.replaceFile(path, '0\n2\n0 0\n1 18\n');
    expect(findings(kit)).toEqual([
      expect.objectContaining({ path, problem: expect.stringContaining('epoch 0 for offset 16') }),
    ]);
    repairAll(kit);
    expect(findings(kit)).toEqual([]);
    expect(kit.fs.readFile(path).toString()).toMatch(/^0\n3\n0 0\n1 16\n2 32\s*$/);
  });

  test('leader epochs are not compared with batches without epochs, which compaction makes from magic 0 and 1', () => {
    const kit = new LogFixture();
    kit.fs.makeDirectory(kit.directory);
    kit.fs.replaceFile(join(kit.directory, '00000000000000000000.log'), kit.batch(['a'], { partitionLeaderEpoch: -1 }));
    kit.fs.replaceFile(join(kit.directory, 'leader-epoch-checkpoint'), '0\n1\n3 0\n');
    kit.open().close();
    writeCleanShutdown(kit.fs, FOLDER, 1);
    expect(findings(kit)).toEqual([]);
  });

  test('an invalid checkpoint is reported once, with the line number', () => {
    const kit = closedLog();
    const path = flip(kit, 'leader-epoch-checkpoint', 4);
    expect(findings(kit)).toEqual([{ path, problem: expect.stringMatching(/^line \d+: /), remedy: 'rebuild' }]);
  });

  test('a missing index of an inactive segment is reported', () => {
    const kit = closedLog();
    const [name = ''] = names(kit, '.index');
    kit.fs.remove(join(kit.directory, name));
    expect(findings(kit)).toEqual([expect.objectContaining({ problem: 'is missing' })]);
    repairAll(kit);
    expect(findings(kit)).toEqual([]);
  });
});

test.each([
  ['an invalid entry', '0\n1\norders 0\n'],
  ['an offset after the end of a log', '0\n1\norders 0 1000\n'],
])('a checkpoint with %s is reported and replaced', (_, text) => {
  const kit = closedLog();
  const path = join(FOLDER, 'recovery-point-offset-checkpoint');
  kit.fs.replaceFile(path, text);
  expect(findings(kit)).toEqual([expect.objectContaining({ path, remedy: 'rebuild' })]);
  repairAll(kit);
  expect(findings(kit)).toEqual([]);
});

describe('a dump', () => {
  function dump(kit: LogFixture, name: string, decode?: () => unknown): Record<string, unknown>[] {
    return [...dumpFile(join(kit.directory, name), { fs: kit.fs, withRecords: true, decode })];
  }

  test('lists batches and records, and continues after damage', () => {
    const kit = closedLog();
    const [name = ''] = names(kit, '.log');
    flip(kit, name, 70);
    const items = dump(kit, name);
    expect(items[0]).toMatchObject({ kind: 'damage', position: 0 });
    expect(items[1]).toMatchObject({ kind: 'batch', baseOffset: 2, lastOffset: 3, producerId: 7, baseSequence: 2 });
    expect(items[2]).toMatchObject({ kind: 'record', offset: 2, value: Buffer.from('1.0') });
    expect(dump(kit, name, () => 'decoded')[2]).toMatchObject({ content: 'decoded' });
  });

  test('tells binary content from text, and markers from records', () => {
    const kit = closedLog();
    const items = names(kit, '.log').flatMap((name) => dump(kit, name));
    expect(items).toContainEqual(expect.objectContaining({ kind: 'record', isControl: true }));
    const [name = ''] = names(kit, '.log');
    const value = Buffer.of(0xff);
    const records = [{ timestampMs: 0, key: value, value, headers: [{ key: 'a', value }] }];
    kit.fs.replaceFile(join(kit.directory, name), buildBatch({ baseOffset: 0, records }));
    expect(dump(kit, name)[1]).toMatchObject({
      value,
      keyBase64: '/w==',
      valueBase64: '/w==',
      headers: [{ valueBase64: '/w==' }],
    });
  });

  test('of a later segment starts at its base offset', () => {
    const kit = closedLog();
    for (const name of names(kit, '.log')) {
      const baseOffset = Number(name.slice(0, 20));
      expect(dump(kit, name)[0]).toMatchObject({ kind: 'batch', baseOffset });
      for (const { offset } of dump(kit, name.replace('.log', '.index'))) {
        expect(offset).toBeGreaterThanOrEqual(baseOffset);
        expect(offset).toBeLessThan(baseOffset + 20);
      }
    }
  });

  test.each([
    ['.index', 'entry'],
    ['.timeindex', 'entry'],
    ['.txnindex', 'aborted'],
    ['.snapshot', 'producer'],
    ['leader-epoch-checkpoint', 'line'],
  ])('shows the content of a %s', (suffix, kind) => {
    const kit = closedLog();
    const items = names(kit, suffix).flatMap((name) => dump(kit, name));
    expect(items.length).toBeGreaterThan(0);
    expect(new Set(items.map((item) => item['kind']))).toEqual(new Set([kind]));
  });
});
