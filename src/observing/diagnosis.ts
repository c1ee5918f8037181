/** The facts about clients, the findings and the history of groups for a broker that no test controls. */
import { systemClock } from '../base/index.ts';
import type { Broker, NodeSettings } from '../broker/index.ts';
import { ClientWatch, MemoryBudget, WATCH_BYTES } from '../server/index.ts';
import type { BrokerDiagnosis } from '../start/launch/index.ts';
import { apiKeyOf } from '../wire/index.ts';
import { apis, ApiVersions } from '../wire/messages/index.ts';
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
  return {
    watch: new ClientWatch(budget, observation.refused),
    interceptor(frame, connection, run) {
      const apiKey = apiKeyOf(frame);
      // ApiVersions tells the library of a client.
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
