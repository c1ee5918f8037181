/** Runs a broker inside a test process: in memory, on a free port. */
import { silentLogger } from '../base/index.ts';
import { readNodeSettings } from '../broker/index.ts';
import { testProperties } from '../config/index.ts';
import { parseHttpAddress } from '../http/index.ts';
import { registryConfigs } from '../registry/index.ts';
import { imitationConfigs } from '../server/index.ts';
import type { ReplayDifference, TestBroker, TestBrokerOptions, TestCluster, TestClusterOptions } from './api/index.ts';
import { startClusterOf } from './nodes/start-cluster.ts';
import { checkSpelling, type PropertyTypes } from './input/checks.ts';
import { contentsProperties, readContents } from './contents/contents.ts';
import { propertiesOf } from './input/properties.ts';
import { readRecording } from './recording/recording-files.ts';
import { replay as replayRecording } from './recording/replay.ts';
import { secure } from './nodes/security.ts';
import { ControlledBroker } from './test-broker.ts';
import { warn } from './input/warnings.ts';

export * from './api/index.ts';
/** @internal For the command. */
export { fillFromFiles } from './contents/contents.ts';
/** @internal For the command. */
export { startControlled } from './control/controlled.ts';
/** @internal For the command. */
export { readRecording, transcript } from './recording/recording-files.ts';
export { matchers, type BrokerMatchers } from './records/matchers.ts';

/** Sends the requests of a file to another broker, `host:port`. Resolves to the differences between its answers and the recorded ones. */
export async function replay(path: string, bootstrapServers: string): Promise<readonly ReplayDifference[]> {
  const address = parseHttpAddress(bootstrapServers);
  if (address === undefined) throw new Error(`${bootstrapServers} is not host:port`);
  return replayRecording(readRecording(path), address);
}

const OPTIONS: PropertyTypes<keyof TestBrokerOptions> = {
  ...contentsProperties,
  as: ['string'],
  strict: ['boolean'],
  config: ['object'],
  port: ['number', 'string'],
  dataDir: ['string'],
  schemaRegistry: ['boolean'],
  security: ['boolean'],
  files: ['array'],
  stampRecords: ['boolean'],
  logger: ['object'],
};

/**
 * Starts a broker in this process. Resolves when clients can connect. Rejects with an error for an invalid config, a
 * port in use or a locked data directory.
 */
export async function startBroker(options: TestBrokerOptions = {}): Promise<TestBroker> {
  const ignored = checkSpelling('a test broker', options, OPTIONS);
  const { config, port = 0, dataDir, files = [], logger = silentLogger } = options;
  const given = new Map([...(options.strict === true ? [] : testProperties), ...propertiesOf(config)]);
  const security = options.security === true ? await secure(given, { port, users: options.users ?? {} }) : undefined;
  if (!given.has('listeners')) given.set('listeners', `PLAINTEXT://127.0.0.1:${port}`);
  given.set('log.dirs', dataDir ?? '/memory');
  if (options.stampRecords === true) given.set('log.message.timestamp.type', 'LogAppendTime');
  if (options.schemaRegistry === true) given.set(registryConfigs.listener, '127.0.0.1:0');
  if (options.as !== undefined) given.set(imitationConfigs.release, options.as);
  if (options.strict === true) given.set(imitationConfigs.strict, 'true');
  for (const name of ignored) warn(logger, `startBroker ignores the option ${name}`);
  const nodeSettings = readNodeSettings(given, { wildcardHost: 'localhost' });
  for (const note of nodeSettings.notes) warn(logger, note);
  const contents = [...files.map(readContents), options];
  return ControlledBroker.start({ nodeSettings, isInMemory: dataDir === undefined, logger, security }, contents);
}

/**
 * Starts a cluster in this process: brokers in memory on free ports, and a controller that never fails. Resolves when clients can
 * connect. Rejects with an error for an invalid config.
 */
export function startCluster(options: TestClusterOptions = {}): Promise<TestCluster> {
  return startClusterOf(options);
}
