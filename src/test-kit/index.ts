/** Runs a broker inside a test process: in memory, on a free port. */
import { parseAddress } from '../base/index.ts';
import { surroundingRun } from '../launch/index.ts';
import type {
  AttachedBroker,
  AttachOptions,
  ReplayDifference,
  TestBroker,
  TestBrokerOptions,
  TestCluster,
  TestClusterOptions,
} from './api/index.ts';
import { followNodeTests } from './access/test-runner.ts';
import { attachedBroker } from './attach/attached-broker.ts';
import { withControlUrl } from './control/controlled.ts';
import { brokerSettings, clusterSettings } from './brokers/options.ts';
import { Kit } from './assembly/kit.ts';
import { readRecording } from './recording/recording-files.ts';
import { replay as replayRecording } from './recording/replay.ts';
import { testBroker } from './brokers/test-broker.ts';
import { testCluster } from './brokers/test-cluster.ts';

export * from './api/index.ts';
/** @internal For the command. */
export { kitOf, startControlled, startHunted } from './control/controlled.ts';
/** @internal For the command. */
export { FINDING_KINDS, fitsName, resembles, stableName } from '../observing/index.ts';
/** @internal For the command. */
export { readRecording, transcript } from './recording/recording-files.ts';
/** @internal For the hunt. */
export { untilMarkersAreWritten } from './access/ending-transactions.ts';
/** @internal For the hunt. */
export { apiCalled, checkRule } from './faults/fault-checks.ts';
/** @internal For the hunt. */
export { readFaults } from './faults/faults-file.ts';
/** @internal For the hunt. */
export { withErrors } from './faults/partitions.ts';
/** @internal For the hunt. */
/** @internal For the hunt. */
export type { Kit } from './assembly/kit.ts';
/** @internal For the hunt. */
export { OWN_BROKERS_VARIABLE } from './traffic/hunter.ts';
export { matchers, type BrokerMatchers, type MatcherOptions } from './records/matchers.ts';

// Only the findings of `ottla run` need the names.
if (surroundingRun() !== undefined) followNodeTests();

/**
 * Sends the requests of a file to another broker, `host:port`. Resolves to the differences between its answers and the recorded ones.
 * @example
 * const differences = await replay('requests.jsonl', 'localhost:9092');
 */
export async function replay(path: string, bootstrapServers: string): Promise<readonly ReplayDifference[]> {
  const address = parseAddress(bootstrapServers);
  if (address === undefined) throw new Error(`${bootstrapServers} is not host:port`);
  return replayRecording(readRecording(path), address);
}

/**
 * Starts a broker in this process. Resolves when clients can connect. Rejects with an error for an invalid config, a
 * port in use or a locked data directory.
 * @example
 * const broker = await startBroker({ topics: ['orders'] });
 * console.log(broker.bootstrapServers);
 * await broker.stop();
 */
export async function startBroker(options: TestBrokerOptions = {}): Promise<TestBroker> {
  const { settings, contents } = await brokerSettings(options);
  const kit = await Kit.start(settings, contents);
  return options.control === true ? withControlUrl(kit, testBroker(kit)) : testBroker(kit);
}

/**
 * Starts a cluster in this process: brokers in memory on free ports, and one controller or several. Resolves when clients can
 * connect. Rejects like `startBroker`.
 * @example
 * const cluster = await startCluster({ brokers: 3, topics: ['orders'] });
 * await (await cluster.leader('orders')).kill();
 * await cluster.stop();
 */
export async function startCluster(options: TestClusterOptions = {}): Promise<TestCluster> {
  const { settings, contents } = await clusterSettings(options);
  const kit = await Kit.start(settings, contents);
  return options.control === true ? withControlUrl(kit, testCluster(kit)) : testCluster(kit);
}

/**
 * Attaches to a broker or cluster in another process: that of `ottla run`, `ottla hunt`, `ottla start --control`, or
 * `startBroker({ control: true })`. Rejects if its control API does not answer.
 * @example
 * const broker = await attachBroker();
 * await broker.waitForRecords('orders', 'coffee');
 */
export function attachBroker(options: AttachOptions = {}): Promise<AttachedBroker> {
  return attachedBroker(options);
}
