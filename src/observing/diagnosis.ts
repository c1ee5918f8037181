/** The facts about clients, the findings and the history of groups for a broker that no test controls. */
import { systemClock } from '../base/index.ts';
import type { Broker, NodeSettings } from '../broker/index.ts';
import { ClientWatch, MemoryBudget, WATCH_BYTES, type ConnectionContext } from '../server/index.ts';
import type { BrokerDiagnosis } from '../launch/index.ts';
import { apiKeyOf } from '../wire/index.ts';
import { apis, ApiVersions, Produce } from '../wire/messages/index.ts';
import { Observation } from './findings/observation.ts';
import { Exchange } from './traffic/exchange.ts';
import { GroupHistory } from './traffic/group-history.ts';
import type { ObservedBrokers } from './traffic/observed-brokers.ts';

export function diagnosisOf(settings: NodeSettings): BrokerDiagnosis {
  const nodeId = settings.config.get('node.id');
  let broker: Broker | undefined;
  let troubleMs = -Infinity;
  const brokers: ObservedBrokers = {
    settings: () => settings,
    now: () => systemClock.now(),
    image: () => broker?.image(),
    ready: () => Promise.resolve(),
    current: () => broker as Broker,
    activity: () => (broker === undefined ? [] : [broker.forConsole.activity()]),
    logOf: () => undefined,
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
  const budget = new MemoryBudget(WATCH_BYTES, () => brokers.image());
  const observation = new Observation(brokers, budget);
  const history = new GroupHistory(systemClock, settings.config.get('group.initial.rebalance.delay.ms'), budget);
  const writeCounts = new WeakMap<ConnectionContext, number>();
  /** The checks learn nothing from a write with acks=all after the second write of its connection. */
  function isRoutineWrite(frame: Buffer, connection: ConnectionContext): boolean {
    const count = writeCounts.get(connection) ?? 0;
    if (count < 2) writeCounts.set(connection, count + 1);
    return count >= 2 && hasAcksAll(frame);
  }
  return {
    watch: new ClientWatch(budget, observation.refused),
    interceptor(frame, connection, run) {
      const apiKey = apiKeyOf(frame);
      if (apiKey === Produce.request.apiKey && isRoutineWrite(frame, connection)) return run();
      // ApiVersions has the name of a client's library.
      const isNeeded = observation.checks(apiKey) || apiKey === ApiVersions.request.apiKey;
      const exchange =
        isNeeded || isRemoved(frame, connection.removedVersion) ? Exchange.read(frame, connection) : undefined;
      if (exchange === undefined) return run();
      history.requested(exchange);
      return observation.observe(nodeId, exchange, run, (next) => next());
    },
    onGroupEvent(event) {
      history.changed(event);
      observation.groupChanged(event);
    },
    started: (started) => void (broker = started),
    activity: async () => brokers.activity(),
    findings: () => observation.findings(),
    explain: async (group) => history.explain(group),
  };
}

/** Whether Kafka 4 lacks the version of a request. */
const isRemoved = (frame: Buffer, removedVersion: number | undefined): boolean =>
  removedVersion !== undefined ||
  (frame.length >= 4 && frame.readInt16BE(2) < (apis.get(apiKeyOf(frame))?.request.versions[0] ?? 0));

/** After its client id, a Produce request has a null transactional id and acks=-1. Flexible versions write the null as two zeros. */
const ACKS_ALL = [0xffff_ffff, 0x0000_ffff];
const CLIENT_ID_AT = 10;

/** It decodes nothing, because it runs for each write. */
function hasAcksAll(frame: Buffer): boolean {
  const at = CLIENT_ID_AT + (frame.length < CLIENT_ID_AT ? 0 : Math.max(0, frame.readInt16BE(CLIENT_ID_AT - 2)));
  return at + 4 <= frame.length && ACKS_ALL.includes(frame.readUInt32BE(at));
}
