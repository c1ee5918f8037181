/** Reads from a run what the choice of a cause needs. */
import { placeKey } from '../../observing/index.ts';
import { idOf, RESULTS, type Offer, type Written } from '../history/history.ts';
import type { Run } from '../results/run.ts';
import { accountFor, type Total } from './amounts.ts';
import type { Facts } from './causes.ts';
import { attemptsOf, endedIn } from './timeline.ts';
import { instancesOf, type Trace } from './trace.ts';

export const SEQUENCE_GAP = 'OUT_OF_ORDER_SEQUENCE_NUMBER';
/** The last request of a process can arrive this much after its end. */
const ARRIVAL_MS = 100;
const FAULTS = {
  dependency: 'dependency',
  'broken connection': 'dependency',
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

/** For a total, an event counts only if the records that have had it can account for the difference. */
export function factsOfInput(traces: readonly Trace[], total: Total | undefined, run: Run): Partial<Facts> {
  const mayLack = (fits: (trace: Trace) => boolean): boolean =>
    total === undefined ? traces.some(fits) : accountFor(total, traces.filter(fits), 'left out') !== undefined;
  const repeats = traces.flatMap((trace) => trace.deliveries.slice(1).map(() => trace));
  const commits = ['before an end', 'lasting'] as const;
  const endMs = endedIn(run).at(-1)?.endMs ?? -Infinity;
  return {
    isRedelivered:
      mayLack(({ deliveries }) => deliveries.length > 1) ||
      (total && accountFor(total, repeats, 'once more')) !== undefined,
    commit: commits.find((commit) => mayLack((trace) => commitOf(trace, run) === commit)),
    isPassedOver: mayLack(({ resumption }) => resumption !== undefined),
    skippedWith: traces.find(({ jump }) => jump !== undefined)?.jump?.had,
    ...(total && {
      mayLack: mayLack(() => true),
      mayRepeat: accountFor(total, traces, 'several times') !== undefined,
      mayForget: mayLack(({ deliveries }) => (deliveries[0]?.atMs ?? Infinity) < endMs),
      isTotal: true,
    }),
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
