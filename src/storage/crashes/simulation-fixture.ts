import assert from 'node:assert/strict';
import { makeDurableDirectory, MemoryFileSystem, nextTurn, SeededRandom, systemClock } from '../../base/index.ts';
import { CleanerFixture } from '../compaction/cleaner-fixture.ts';
import { lostSegments, segmentWithoutLog } from '../directories/segment-inventory.ts';
import { verifyDirectory } from '../inspection/verify-directory.ts';
import { checkEndedTransactions, checkLog, foundAmong } from './checks-fixture.ts';
import { NO_HISTORY, sentRecords, type History } from './history-fixture.ts';
import { RandomOperations } from './operations-fixture.ts';
import { cleanupOf, openLog, shapeOf, type Shape } from './shape-fixture.ts';

const STARTS = 4;
const STEPS = 35;
/** The share of file changes before which a crash is simulated. */
const CRASH_PERCENT = 3;

export interface Crash {
  /** Includes the earlier crashes. */
  readonly name: string;
  readonly fs: MemoryFileSystem;
  readonly history: History;
}

/** Runs a log, checks many crashes of that run, and goes on after one of them. Returns the number of crashes. */
export async function simulate(
  seed: number,
  onFailed: (error: unknown, crash: Crash, shape: Shape) => void,
): Promise<number> {
  const random = new SeededRandom(seed);
  const shape = shapeOf(random);
  const fs = new MemoryFileSystem({ simulateCrashes: true, clock: { now: () => NO_HISTORY.nowMs } });
  makeDurableDirectory(fs, '/data');
  let survived: Crash[] = [{ name: `seed ${seed}`, fs, history: { ...NO_HISTORY, cleanup: cleanupOf(random, shape) } }];
  let count = 0;
  for (let start = 0; start < STARTS && survived.length > 0; start++) {
    const from = random.pick(survived);
    const crashes = await crashesAfter(from, shape, random).catch((error: unknown) => onFailed(error, from, shape));
    survived = [];
    for (const crash of crashes ?? []) {
      count++;
      try {
        if (await check(crash, shape)) survived.push(crash);
      } catch (error) {
        onFailed(error, crash, shape);
      }
    }
  }
  return count;
}

function recover(fs: MemoryFileSystem, history: History, shape: Shape) {
  const fixture = new CleanerFixture(fs);
  fixture.commitsAppends = false;
  fixture.clock.setWallClock(history.nowMs - fixture.clock.now());
  const log = openLog(fixture, shape, history.cleanup);
  const { logStartOffset: start, logEndOffset: end } = log;
  // If unsynced batches up to the log start offset are lost, the log continues there without producers.
  const isReset = start === end && end > history.syncedEnd && log.producers.length === 0;
  const sent = isReset ? [] : history.sent.filter(({ nextOffset }) => nextOffset <= end);
  return { fixture, log, sent };
}

/** Recovers the log and performs random operations. Returns the crashes during both. */
async function crashesAfter(from: Crash, shape: Shape, random: SeededRandom): Promise<Crash[]> {
  const fs = from.fs.afterKill();
  const crashes: Crash[] = [];
  const dice = new SeededRandom(random.below(2 ** 30));
  let [current, step] = [(): History => from.history, 0];
  fs.fault = (operation, path) => {
    if (operation === 'read' || operation === 'open') return;
    step++;
    if (!dice.chance(CRASH_PERCENT)) return;
    const [isKill, history] = [dice.chance(30), current()];
    crashes.push({
      name: `${from.name}; ${isKill ? 'kill' : 'power loss'} at step ${step} (${operation} ${path})`,
      fs: isKill ? fs.afterKill() : fs.afterPowerLoss(dice),
      history: isKill ? history : { ...history, writtenEnd: history.syncedEnd },
    });
  };
  const wait = async (): Promise<void> => {
    for (let turns = random.below(4); turns > 0; turns--) await nextTurn(systemClock);
  };
  if (shape.isSlow) fs.slowSync = wait;
  if (shape.isSlow && dice.chance(50)) fs.busy = wait;
  const { fixture, log, sent } = recover(fs, from.history, shape);
  // Like a broker whose replica leads or follows again.
  fixture.directory.incomplete.remove(() => true);
  if (fixture.directory.incomplete.hasChanged) fixture.directory.checkpoint();
  const committedEnd = Math.min(from.history.committedEnd, log.logEndOffset);
  const operations = new RandomOperations(
    fixture,
    shape,
    { ...from.history, sent, committedEnd, truncation: 'none' },
    random,
  );
  current = () => operations.history();
  await operations.run(STEPS);
  fs.fault = undefined;
  return crashes;
}

/** Returns whether the history still describes the log, so that the simulation can go on with it. */
async function check({ name: accidents, fs: crashed, history }: Crash, shape: Shape): Promise<boolean> {
  const fs = crashed.copy();
  assert.ok(lostSegments(fs, '/data', undefined).length === 0, 'a listed segment is missing');
  const { fixture, log, sent } = recover(fs, history, shape);
  const { logStartOffset: start, logEndOffset: end } = log;
  // A truncation at the first base offset deletes the only segment before it creates the next one.
  if (
    history.truncation === 'partial' &&
    crashed.info(log.directory) !== undefined &&
    !crashed.list(log.directory).some((name) => name.endsWith('.log'))
  )
    return false;
  assert.ok(end >= history.writtenEnd, `the log ends at ${end}, not ${history.writtenEnd}`);
  assert.ok(start <= history.maxStart, `the log starts at ${start}, after ${history.maxStart}`);
  // An empty folder may be the user's, so it counts as a lost one, whose log starts again.
  if (crashed.info(log.directory) !== undefined && crashed.list(log.directory).length === 0) {
    assert.equal(end, 0);
    return false;
  }
  assert.ok(start >= history.minStart, `the log starts at ${start}, before ${history.minStart}`);
  assert.ok(
    log.localStartOffset <= Math.max(history.maxStart, history.copiedEnd),
    'records without a remote copy are gone',
  );
  const lostFrom = fixture.directory.incomplete.offsetOf('orders', 0) ?? Infinity;
  // A compacted log may lose unsynced batches in its middle. A follower repeats an interrupted full truncation.
  // So may any log if the power loss keeps the index of a segment without its log file, which looks like a deletion by hand.
  const lacksSegment =
    crashed.info(log.directory) !== undefined && segmentWithoutLog(crashed, log.directory, 0) !== undefined;
  const hasGap =
    (history.cleanup.policy !== 'delete' || lacksSegment) && lostFrom < end && lostFrom >= history.writtenEnd;
  // Unsynced batches below the log start offset may be lost, with their changes of the producer state.
  const isKnown = !hasGap && start <= history.writtenEnd && history.truncation !== 'full';
  if (isKnown) await checkLog(log, { ...history, sent });
  else foundAmong(log, sentRecords(sent));
  if (!hasGap && history.truncation !== 'full') checkEndedTransactions(log, sent);
  if (!isKnown) return false;
  // A replicated log ends before such a gap if no batch follows it, and still counts as incomplete.
  const endsAtGap =
    shape.isFollower && history.cleanup.policy !== 'delete' && lostFrom === end && sent.length < history.sent.length;
  const mayHaveLoss = endsAtGap || end < history.committedEnd || history.truncation !== 'none';
  assert.ok(lostFrom === Infinity || mayHaveLoss, `the log counts as incomplete from ${lostFrom}, and ends at ${end}`);
  const wasDestroyed = fixture.directory.incomplete.wasDestroyed('orders', 0);
  const mayBeDestroyed = end < history.committedEnd || history.truncation !== 'none';
  assert.ok(!wasDestroyed || mayBeDestroyed, 'a crash counts as a loss of synced or committed records');
  fixture.directory.close();
  // A kill can leave a producer snapshot unsynced, which a later power loss tears. Its next use rebuilds the state from the batches.
  const mayBeTorn = (path: string): boolean => path.endsWith('.snapshot') && /kill.*power loss/.test(accidents);
  Array.from(
    verifyDirectory(fs, '/data', ({ path, problem }) => assert.ok(mayBeTorn(path), `verify: ${path} ${problem}`)),
  );
  return true;
}
