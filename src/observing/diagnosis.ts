/** The findings and the history of groups for a broker that no test controls. */
import { systemClock } from '../base/index.ts';
import type { Broker, NodeSettings } from '../broker/index.ts';
import type { GroupEvent } from '../groups/index.ts';
import type { Interceptor } from '../server/index.ts';
import type { BrokerDiagnosis } from '../start/launch/index.ts';
import { apiKeyOf } from '../wire/index.ts';
import { Produce } from '../wire/messages/index.ts';
import type { Finding, FindingKind } from './api/index.ts';
import { Observation } from './findings/observation.ts';
import { Exchange } from './traffic/exchange.ts';
import { GroupHistory } from './traffic/group-history.ts';
import type { ObservedBrokers } from './traffic/observed-brokers.ts';
import { placeKey } from './traffic/stored-records.ts';

/** The checks add up to half to the CPU time of a Produce request (bench/detached.ts), so they stop above this rate. */
const MAX_WRITES_PER_SECOND = 3_000;
const WRITE_KINDS: readonly FindingKind[] = [
  ...(['key-in-several-partitions', 'duplicate-write', 'reordered-write', 'lost-write', 'open-transaction'] as const),
  ...(['read-aborted', 'unsafe-acks', 'connection-churn', 'wrong-encoding', 'fails-on-kafka'] as const),
];
const WRITES_UNCHECKED: Finding = {
  ...{ kind: 'incomplete', severity: 'warning', count: 1, client: null, evidence: { offsets: [], requests: [] } },
  message: `Since clients have sent ${MAX_WRITES_PER_SECOND} Produce requests in a second, these kinds are not checked: ${WRITE_KINDS.join(', ')}.`,
  fix: 'This is no mistake of a client. After `ottla restart`, all kinds are checked again.',
};

/** @param isAlone false for a broker of a cluster, which sees only a part of what each client does */
export function diagnosisOf(settings: NodeSettings, isAlone: boolean): BrokerDiagnosis {
  const nodeId = settings.config.get('node.id');
  let broker: Broker | undefined;
  let troubleMs = -Infinity;
  const logOf: ObservedBrokers['logOf'] = (_, { topic, partition }) => {
    const replica = broker?.replicas.replica(topic, partition);
    return typeof replica === 'object' ? replica.log : undefined;
  };
  const brokers: ObservedBrokers = {
    settings: () => settings,
    now: () => systemClock.now(),
    image: () => broker?.image(),
    ready: () => Promise.resolve(),
    current: () => broker as Broker,
    logOf,
    isRunning: () => true,
    isCalmSince(ms) {
      if (
        broker
          ?.image()
          .brokers.values()
          .some(({ fenced }) => fenced)
      )
        troubleMs = systemClock.elapsed();
      return troubleMs < ms;
    },
    hasAdvancedSince: () => false,
    awaitsLeaders: () => false,
    hasDiskFault: () => false,
    endingTransactions: () => Promise.resolve([]),
    readTopicIds: () => [],
    answerOfFault: () => undefined,
  };
  const oldEnds = new Map<string, number>();
  const observation = new Observation(brokers, oldEnds, undefined, isAlone ? 'all' : 'one broker');
  const history = new GroupHistory(systemClock, settings.config.get('group.initial.rebalance.delay.ms'));
  const second = { endMs: 0, writes: 0 };
  /** The findings when the rate exceeded the limit. Later ones about writes could be false. */
  let findingsAtLimit: Finding[] | undefined;
  /** Returns whether this write is checked. */
  const countWrite = (): boolean => {
    if (findingsAtLimit !== undefined) return false;
    const nowMs = systemClock.elapsed();
    if (nowMs > second.endMs) Object.assign(second, { endMs: nowMs + 1_000, writes: 0 });
    if (++second.writes > MAX_WRITES_PER_SECOND) findingsAtLimit = observation.proven();
    return findingsAtLimit === undefined;
  };
  const interceptor: Interceptor = (frame, connection, run) => {
    if (apiKeyOf(frame) === Produce.request.apiKey && !countWrite()) return run();
    const exchange = Exchange.read(frame, connection);
    if (exchange === undefined) return run();
    history.requested(exchange);
    return observation.observe(nodeId, exchange, run, (next) => next());
  };
  return {
    interceptor,
    onGroupEvent(event: GroupEvent) {
      history.changed(event);
      observation.groupChanged(event);
    },
    async started(started) {
      broker = started;
      if (!isAlone) return;
      await started.replicas.opening;
      for (const topic of started.image().topics)
        for (const partition of topic.partitions.keys())
          oldEnds.set(
            placeKey({ topic, partition }),
            logOf(nodeId, { topic: topic.name, partition })?.logEndOffset ?? 0,
          );
    },
    async findings() {
      const all = withOneGap(await observation.findings());
      const isAboutWrites = ({ kind }: Finding): boolean => WRITE_KINDS.includes(kind);
      return findingsAtLimit
        ? [...findingsAtLimit.filter(isAboutWrites), ...all.filter((each) => !isAboutWrites(each)), WRITES_UNCHECKED]
        : all;
    },
    explain: async (group) => history.explain(group),
  };
}

/** Each restart leaves gaps about the clients that stay connected, and the advice for tests does not apply. */
function withOneGap(findings: readonly Finding[]): Finding[] {
  const { gaps = [], others = [] } = Object.groupBy(findings, ({ kind }) =>
    kind === 'incomplete' ? 'gaps' : 'others',
  );
  const [first] = gaps;
  if (first === undefined) return others;
  const kinds = [...new Set(gaps.map(({ evidence }) => evidence.kind))].join(', ');
  const message =
    gaps.length === 1
      ? first.message
      : `Findings of these kinds may be missing: ${kinds}. For example: ${first.message}`;
  return [
    ...others,
    {
      ...first,
      message,
      fix: 'This is no mistake of a client. The checks see a client whole from its next start.',
      evidence: { offsets: [], requests: [] },
      count: 1,
    },
  ];
}
