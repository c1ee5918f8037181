/** Reads from a run what the choice of a cause needs. */
import { placeKey } from '../../observing/index.ts';
import { idOf, RESULTS, type Offer, type StoredRecord, type Written } from '../history/history.ts';
import type { Change } from '../results/changes.ts';
import type { Run } from '../results/run.ts';
import { amountsOf } from '../results/totals.ts';
import type { Facts } from './causes.ts';
import { attemptsOf, endedIn } from './timeline.ts';
import { instancesOf, type Trace } from './trace.ts';

export const SEQUENCE_GAP = 'OUT_OF_ORDER_SEQUENCE_NUMBER';
/** The last request of a process can arrive this much after its end. */
const ARRIVAL_MS = 100;
const FAULTS = {
  dependency: 'dependency',
  registry: 'registry',
  'bad record': 'bad record',
  outage: 'writes',
  request: 'writes',
} as const;

export function factsOfRun(run: Run): Pick<Facts, 'faults' | 'instances'> {
  const { faults, instances, history } = run;
  const had = (how: string): boolean => history.interruptions.some((each) => each.how === how);
  const overlaps = instances.some(({ startMs }, at) => startMs < (instances[at - 1]?.endMs ?? -Infinity));
  return {
    faults: faults.flatMap(({ kind, isHarmless }) =>
      kind in FAULTS && !isHarmless ? FAULTS[kind as keyof typeof FAULTS] : [],
    ),
    instances: [
      ...(endedIn(run).length > 0 ? (['ended'] as const) : []),
      ...(overlaps ? (['overlapped'] as const) : []),
      ...(had('freeze') ? (['woke'] as const) : []),
    ],
  };
}

function commitOf({ deliveries, commit }: Trace, run: Run): Facts['commit'] {
  const last = deliveries.at(-1);
  if (commit === undefined || last === undefined || last.atMs > commit.request.arrivedMs) return undefined;
  const holders = instancesOf(last.request, run).map((number) => run.instances[number - 1]);
  const ended = endedIn(run).find((life) => holders.includes(life));
  if (ended === undefined) return 'lasting';
  // A later instance can commit past a record that it never got.
  return commit.request.link.openedMs <= ended.endMs && commit.request.arrivedMs <= ended.endMs + ARRIVAL_MS
    ? 'before an end'
    : undefined;
}

export function factsOfInput(
  traces: readonly Trace[],
  run: Run,
): Pick<Facts, 'isRedelivered' | 'commit' | 'skippedWith' | 'isPassedOver'> {
  const commits = traces.map((trace) => commitOf(trace, run));
  return {
    isRedelivered: traces.some(({ deliveries }) => deliveries.length > 1),
    commit: commits.includes('before an end') ? 'before an end' : commits.find(Boolean),
    isPassedOver: traces.some(({ resumption }) => resumption !== undefined),
    skippedWith: traces.find(({ jump }) => jump !== undefined)?.jump?.had,
  };
}

export const allAttempts = ({ history }: Run): Offer[] =>
  [...history.offers.values()].flatMap(({ attempts }) => attempts);

export function sendOf(record: Written, run: Run): Facts['send'] {
  if (record.topicName === RESULTS) return undefined;
  const last = attemptsOf(record, run).at(-1);
  const others = allAttempts(run).filter(({ request }) => last === undefined || request.client === last.request.client);
  if (last === undefined) return others.some(({ error }) => error === SEQUENCE_GAP) ? 'sequence gap' : 'none';
  if (run.history.aborted.some((each) => idOf(each) === idOf(record))) return 'aborted';
  if (last.acks === 0 || (last.isAcknowledged && last.acks !== -1)) return 'unsafe';
  if (last.isAcknowledged) return last.producer && 'acknowledged';
  if (last.error === SEQUENCE_GAP) return 'sequence gap';
  const hasSibling = others.some((other) => other.isAcknowledged && placeKey(other) !== placeKey(last));
  return last.error === 'NOT_LEADER_OR_FOLLOWER' && hasSibling ? 'moved' : 'failed';
}

export function wasStored(record: Written, run: Run): boolean | undefined {
  if (record.topicName !== RESULTS) return false;
  const isThere = run.history.linesBeforeRestart?.some(
    ({ content, key }) => content === record.content || (key !== null && key === record.key),
  );
  // A second instance may have removed it before the hunt has looked.
  return isThere === false && factsOfRun(run).instances.includes('overlapped') ? undefined : isThere;
}

/** Undefined unless the attempts are retries of one process. */
export function retryOf(attempts: readonly Offer[], { history }: Run): Facts['retry'] {
  const [first, last] = [attempts[0]?.producer, attempts.at(-1)?.producer];
  if (attempts.length < 2 || history.interruptions.length > 0) return undefined;
  if (attempts.slice(0, -1).some(({ isAcknowledged }) => isAcknowledged)) return undefined;
  if (first === undefined) return 'plain';
  return first.id === last?.id && first.epoch === last.epoch ? 'same session' : 'new session';
}

/** A wrong number that is the count or a sum of its input in the calm run. */
export interface Total {
  readonly right: number;
  /** The actual number less the expected one. */
  readonly excess: number;
  /** What each input adds. */
  readonly amounts: readonly number[];
}

/** Prefers a count, which shows best whether a record is missing. */
export function totalOf({ numbers }: Change, inputs: readonly StoredRecord[]): Total | undefined {
  const totals = numbers.flatMap(({ right, wrong, start }) => {
    const amounts = start === 0 && inputs.length > 1 ? amountsOf(right, inputs) : undefined;
    return amounts === undefined ? [] : { right, excess: Number((wrong - right).toPrecision(12)), amounts };
  });
  return totals.find(({ amounts }) => amounts.every((each) => each === 1)) ?? totals[0];
}

/** Only a sum of amounts with one sign shows in which direction it is wrong. One input that is applied twice gives a multiple. */
export function directionOf(
  change: Change | undefined,
  inputs: readonly StoredRecord[],
): Pick<Facts, 'mayLack' | 'mayRepeat'> {
  if (change === undefined) return { mayLack: true, mayRepeat: true };
  const total = totalOf(change, inputs);
  if (total !== undefined) {
    const pushes = (sign: number): boolean => total.amounts.some((amount) => amount * total.excess * sign > 0);
    return { mayLack: pushes(-1), mayRepeat: pushes(1) };
  }
  if (inputs.length !== 1) return { mayLack: true, mayRepeat: true };
  const factors = change.numbers.map(({ right, wrong, start }) => (wrong - start) / (right - start));
  return {
    mayLack: factors.every((each) => each < 1),
    mayRepeat: factors.some((each) => each > 1 && Number.isInteger(each)),
  };
}
