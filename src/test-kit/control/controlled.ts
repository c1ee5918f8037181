/** `ottla start --control`: a test broker or cluster with an HTTP API. */
import { assert, systemClock, systemRandom } from '../../base/index.ts';
import { HttpListener } from '../../adapters/http/index.ts';
import { likeBroker } from '../../broker/index.ts';
import { clientReports } from '../../admin/index.ts';
import type { ControlEndpoint } from '../../settings/index.ts';
import type { ControlledPlan, RunningBrokers } from '../../launch/index.ts';
import { imitationConfigs, ListenError } from '../../server/index.ts';
import { registryConfigs } from '../../schemas/registry/index.ts';
import type { Contents, FaultRule, TestBroker, TestClusterOptions } from '../api/index.ts';
import { consoleTarget } from '../brokers/console.ts';
import { keepWarnings } from '../../input/index.ts';
import { readFaults } from '../faults/faults-file.ts';
import { watchFindings } from '../../observing/index.ts';
import { clusterSettings } from '../brokers/options.ts';
import { Kit } from '../assembly/kit.ts';
import { testBroker } from '../brokers/test-broker.ts';
import { testCluster } from '../brokers/test-cluster.ts';
import type { Hunter } from '../traffic/hunter.ts';
import { evidenceOf } from './evidence.ts';
import { Brokers } from './ids.ts';

const ANY_LOCAL_PORT = { host: '127.0.0.1', port: 0 };
const MAX_CONNECTIONS = 100;
/** Requests such as `waitForRecords` can take long. */
const TIMEOUT_MS = 600_000;
/** The ids of snapshots begin at random between this number and its double, so that those of another process are unknown. */
const SNAPSHOT_IDS = 1_000_000_000;
const kits = new WeakMap<RunningBrokers, Kit>();

/**
 * Rejects with the errors of `startBroker`.
 * @param contents initial contents, to which `reset` returns
 */
export async function startControlled(
  settings: ControlledPlan,
  endpoint: ControlEndpoint,
  contents: readonly Contents[],
): Promise<RunningBrokers> {
  const pendingWarnings = keepWarnings(settings.logger, settings.notes ?? []);
  const initialFaults = settings.faultsFile === undefined ? undefined : readFaults(settings.faultsFile);
  const kit = await Kit.start({ ...settings, initialFaults }, contents);
  const running = await withControl(kit, endpoint, pendingWarnings, settings.isKept);
  kits.set(running, kit);
  return running;
}

/** For the brokers of `startControlled`. */
export function kitOf(running: RunningBrokers): Kit {
  const kit = kits.get(running);
  assert(kit !== undefined, 'the test kit has started the brokers');
  return kit;
}

/** The cluster for one run of `ottla hunt`, with a control API on a free port. */
export async function startHunted(
  { schemaRegistryPort, ...options }: TestClusterOptions & { readonly schemaRegistryPort: number },
  initialFaults: readonly FaultRule[],
  hunter: Hunter,
): Promise<RunningBrokers & { readonly kit: Kit }> {
  // A hunt looks for what happens at the pace of production.
  const config = {
    [imitationConfigs.testPace]: false,
    ...options.config,
    [registryConfigs.listener]: `127.0.0.1:${schemaRegistryPort}`,
  };
  const { settings, contents } = await clusterSettings({ ...options, config });
  const kit = await Kit.start({ ...settings, initialFaults }, contents, hunter);
  return { ...(await withControl(kit, ANY_LOCAL_PORT, keepWarnings(settings.logger, []))), kit };
}

/** The option `control` of a broker in the test's own process. Its warnings stay in this process. */
export async function withControlUrl<T extends TestBroker>(kit: Kit, broker: T): Promise<T> {
  const running = await withControl(kit, ANY_LOCAL_PORT, new Set());
  const stop = (): Promise<void> => running.close();
  const controlUrl = `http://${ANY_LOCAL_PORT.host}:${running.controlPort}`;
  return Object.assign(broker, { controlUrl, stop, [Symbol.asyncDispose]: stop });
}

async function withControl(
  kit: Kit,
  { token, ...listener }: ControlEndpoint,
  pendingWarnings: ReturnType<typeof keepWarnings>,
  isKept = false,
): Promise<RunningBrokers> {
  const { nodes } = kit;
  const { settings } = nodes;
  const controlled = nodes.isCluster ? testCluster(kit) : testBroker(kit);
  const brokers = new Brokers(controlled);
  const snapshotIdBase = SNAPSHOT_IDS + systemRandom.below(SNAPSHOT_IDS);
  const onTest = (name: string): void => void (kit.traffic.namedTest = name);
  const clients = () => clientReports(kit.traffic.findings.activity());
  const options = { token, clients, logger: settings.logger, pendingWarnings, brokers, snapshotIdBase, onTest, isKept };
  const { hasTls, hasUsers, allowsPlainPasswords = false } = likeBroker(nodes.first.settings.config);
  const offersTls = token !== undefined && hasTls;
  const tls = offersTls ? nodes.current.forConsole.security({ ...listener, hasTls: true, hasUsers: false }) : undefined;
  const http = new HttpListener({
    name: 'the control API',
    listener: { ...listener, allowsPlainPasswords },
    security: tls && { ...tls, isTlsOptional: true },
    // A broker without TLS and SASL gives all rights to everyone, also without the token.
    takesSecrets: () => hasTls || hasUsers,
    maxConnections: MAX_CONNECTIONS,
    keepsAlive: true,
    timeoutMs: TIMEOUT_MS,
    load: async () => (await import('./control-app.ts')).controlApp(controlled, options).fetch,
    clock: systemClock,
    logger: settings.logger,
  });
  try {
    return {
      controlPort: await http.open(),
      brokers: nodes.brokerNodes.map(({ identity }) => identity),
      clusterId: nodes.current.clusterId,
      single: nodes.isCluster ? undefined : nodes.current,
      request: nodes.current.request,
      registryPort: nodes.schemaRegistryPort,
      proxyUrl: controlled.proxyUrl,
      consoleTarget: () => consoleTarget(kit, controlled, token),
      security: nodes.current.forConsole.security,
      contentsTarget: () => nodes.current,
      evidence: () => evidenceOf(kit),
      watchFindings: (flags, further = []) =>
        watchFindings(
          [kit, ...further.flatMap((each) => kits.get(each) ?? [])].map(({ traffic }) => traffic.findings),
          flags,
        ),
      describeTurbulence: () => kit.earlierTurbulence.describeWith(kit.traffic.turbulence),
      unusedFaults: () => kit.unusedRules.map((rule) => JSON.stringify(rule)),
      hasHadClients: () => kit.traffic.recorder.hasRecorded,
      hasHadApplications: () => kit.traffic.recorder.hasRecordedApplication,
      async close() {
        await http.close();
        await brokers.stopAll();
      },
    };
  } catch (cause) {
    await controlled.stop();
    throw new ListenError({ name: 'control', ...listener }, cause as NodeJS.ErrnoException);
  }
}
