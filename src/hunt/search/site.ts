/** What one run has besides the programs of the user: a new cluster, the relays, and the record of what happens there. */
import { messageOf, silentLogger, systemClock } from '../../base/index.ts';
import { Report, type Archive, type StoredRecords } from '../../observing/index.ts';
import { startHunted, type Kit } from '../../test-kit/index.ts';
import { registryOf } from '../../operations/target/index.ts';
import type { ActiveFaults } from '../faults/active-faults.ts';
import { REGISTRY } from '../faults/registry-outage.ts';
import { Tampering } from '../faults/tampering.ts';
import { Decoder } from '../history/decoder.ts';
import type { OpenHistory } from '../history/history.ts';
import { Recorder } from '../history/recorder.ts';
import type { HuntOptions } from '../results/options.ts';
import type { Plan } from '../results/run.ts';
import { variablesOf, type Dependency } from '../service/dependencies.ts';
import { warnOnce } from '../service/input.ts';
import { TICK_MS } from '../service/pauses.ts';
import { Relay } from '../service/relay.ts';
import { clientVariables } from '../../client-settings/index.ts';

const CLUSTER_CONFIG = {
  // On a busy machine, the short session of a test cluster would fence brokers.
  'broker.session.timeout.ms': 120_000,
  // With the default of 10 s, the transaction of a killed application could stay open for all of `QUIET.stuck`.
  'transaction.abort.timed.out.transaction.cleanup.interval.ms': 500,
  // Some clients rebalance or stop only when their fetch has returned, which can take 5 or 10 s. Members of KIP-848 learn of a
  // rebalance from their heartbeats.
  'ottla.test.pace': true,
} as const;

export interface Site {
  readonly kit: Kit;
  readonly recorder: Recorder;
  readonly decoder: Decoder;
  readonly tampering: Tampering | undefined;
  readonly findings: Report;
  /** By the name of a dependency, or `REGISTRY`. */
  readonly relays: ReadonlyMap<string, Relay>;
  /** For the command, `--results` and `--reset`. Those of the application lead to the relays. */
  readonly variables: NodeJS.ProcessEnv;
  readonly appVariables: NodeJS.ProcessEnv;
  readonly stored: () => StoredRecords;
  readonly close: () => Promise<void>;
}

export async function openSite(
  options: HuntOptions,
  plan: Plan,
  faults: ActiveFaults,
  history: OpenHistory,
  inherited: NodeJS.ProcessEnv,
): Promise<Site> {
  const { app, config = [], contents: files = [], port = 0, schemaRegistryPort = 0 } = options;
  const { turbulenceSeed: seed, tampered } = plan;
  const tampering = tampered && new Tampering(tampered);
  const decoder = new Decoder(async () => registryOf((await starting).kit.nodes));
  let recorder: Recorder | undefined;
  let stored: StoredRecords | undefined;
  const starting = startHunted(
    {
      config: { ...CLUSTER_CONFIG, ...Object.fromEntries(config) },
      // With an application, a fixed port is that of the relay.
      schemaRegistryPort: app === undefined ? schemaRegistryPort : 0,
      files,
      brokers: 3,
      security: false,
      port,
      logger: { ...silentLogger },
      ...(seed !== undefined && { turbulence: { seed } }),
    },
    faults.brokerRules,
    {
      // A consumer whose next record is hidden would fetch without a pause.
      decide: (request) =>
        tampering?.hasTampered ? request.api === 'Fetch' && { delay: TICK_MS } : faults.decide(request),
      replyOf: (api, reply) =>
        tampering && stored && (api === 'Fetch' || api === 'ShareFetch')
          ? tampering.change(reply, stored)
          : faults.replyOf(api, reply),
      onContentsWarning: warnOnce,
      onChange: faults.onChange,
      checkOf: (context) => {
        stored = context.stored;
        return (recorder = new Recorder(history, decoder, context));
      },
    },
  );
  const running = await starting;
  const { kit } = running;
  const archive: Archive = { report: new Report(), sources: new Set(), hasSeenRequests: false };
  kit.traffic.findings.keepIn(archive);
  const relays = new Map<string, Relay>();
  const close = async (): Promise<void> => {
    for (const relay of relays.values()) relay.close();
    await running.close();
  };
  const open = (dependency: Dependency): Promise<number> => {
    const relay = new Relay(dependency, systemClock);
    relays.set(dependency.name, relay);
    return relay.open().catch((cause) => {
      throw new Error(`the relay of ${dependency.name} cannot listen: ${messageOf(cause)}`, { cause });
    });
  };
  const at = running.brokers[0]?.addresses[0];
  const variablesWith = (registryUrl: string | undefined): NodeJS.ProcessEnv =>
    clientVariables(inherited, {
      // Many programs put the variable into a list of one address.
      bootstrapServers: `${at?.host}:${at?.port}`,
      registryUrl,
      controlUrl: `http://127.0.0.1:${running.controlPort}`,
      controlToken: undefined,
    });
  try {
    // The first look at the logs creates the recorder.
    await kit.traffic.findings.observation.inspect();
    const registry = app === undefined ? undefined : kit.nodes.schemaRegistryPort;
    const relayPort =
      registry && (await open({ name: REGISTRY, host: '127.0.0.1', port: registry, relayPort: schemaRegistryPort }));
    const appVariables = variablesWith(relayPort ? `http://127.0.0.1:${relayPort}` : undefined);
    for (const each of options.dependencies) Object.assign(appVariables, variablesOf(each, await open(each)));
    return {
      kit,
      get recorder() {
        return recorder as Recorder;
      },
      decoder,
      tampering,
      findings: archive.report,
      relays,
      variables: variablesWith(kit.nodes.schemaRegistryUrl),
      appVariables,
      stored: () => stored as StoredRecords,
      close,
    };
  } catch (error) {
    await close();
    throw error;
  }
}
