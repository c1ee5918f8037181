/** What a start reports when clients can connect. */
import type { Broker, NodeSettings } from '../../broker/index.ts';
import { listenerProtocol, type RemoteStorageSettings } from '../../config/index.ts';
import { formatAddress, formatUrl } from '../../adapters/http/index.ts';
import { imitationConfigs, missingApis } from '../../server/index.ts';
import { listenerNames, type SecureFolder } from '../plan/secure-folder.ts';
import type { RunningBrokers } from '../runners/running.ts';
import { foldersOnDisk } from '../plan/plan.ts';
import type { StartPlan } from '../plan/start-plan.ts';
import type { ComposeReport } from '../../containers/compose/index.ts';
import { loopbackOnly, openAccess, openControlApi } from './open-access.ts';

type Brokers = RunningBrokers['brokers'];
type Single = Pick<Broker, 'addresses' | 'openPorts'>;
type Ready = Pick<RunningBrokers, 'brokers' | 'request' | 'registryPort' | 'controlPort' | 'compose'> & {
  readonly single?: Single | undefined;
};

export interface OpenListener extends Address {
  readonly name: string;
  /** Set if clients are sent to another port. */
  readonly advertised?: Address;
}

interface Address {
  /** Empty for all interfaces. */
  readonly host: string;
  readonly port: number;
}

/** The packages for other languages get it as one line of JSON. It has no secrets. */
export interface ReadyEvent {
  readonly event: 'ready';
  /** A `voter` has no work, because another node is the controller. */
  readonly kind: 'broker' | 'cluster' | 'controller' | 'voter';
  /** Those of each broker, or that of the controller. */
  readonly nodes: readonly (readonly OpenListener[])[];
  /** Empty for data in memory. */
  readonly dataFolders: readonly string[];
  readonly elapsedMs: number | undefined;
  readonly controlUrl?: string | undefined;
  readonly metricsUrls?: readonly string[];
  readonly registryUrl?: string | undefined;
  readonly proxyUrl?: string | undefined;
  readonly consoleUrl?: string | undefined;
  /** The `ottla.yaml` that the start has read. */
  readonly projectFile?: string | undefined;
  /** The folder with the settings for clients, of `--secure`. */
  readonly secureFolder?: string | undefined;
  readonly compose?: ComposeReport | undefined;
  /** Why a restart has not loaded the contents. */
  readonly contentsProblem?: string;
  /** Sentences for people: who can connect, and where old records are. */
  readonly notes: readonly string[];
  /** Sentences for people: how to set up clients. */
  readonly advice: readonly string[];
}

/** The HTTP proxy or the console. */
export interface OpenTool {
  readonly url: string;
  readonly warnings: readonly string[];
}

/** With `--secure`, it writes the settings of clients, which must exist before anybody gets the event. */
export async function readyEvent(
  plan: StartPlan,
  { brokers, single, request, registryPort, controlPort, compose }: Ready,
  { proxy, webConsole }: Partial<Record<'proxy' | 'webConsole', OpenTool | undefined>>,
  elapsedMs: number,
): Promise<ReadyEvent> {
  const { settings, secure } = plan;
  const { control, as: release } = plan.options;
  const { listener } = settings.metrics;
  const metricsUrls = brokers.flatMap(({ metricsPort: port }) =>
    listener === undefined || port === undefined ? [] : formatUrl({ ...listener, port }),
  );
  const registry = openRegistry(settings, registryPort);
  return {
    event: 'ready',
    kind: single ? 'broker' : 'cluster',
    nodes: single
      ? [openListeners(single, settings)]
      : brokers.map(({ addresses }) => advertisedListeners(addresses, settings)),
    dataFolders: foldersOnDisk(plan),
    elapsedMs: Math.round(elapsedMs),
    controlUrl: control && `http://${formatAddress({ host: control.host, port: controlPort ?? 0 })}`,
    metricsUrls,
    registryUrl: registry && formatUrl(registry),
    proxyUrl: proxy?.url,
    consoleUrl: webConsole?.url,
    projectFile: plan.options.projectPath,
    secureFolder: secure?.path,
    compose,
    notes: [
      ...loopbackOnly(plan.options, settings),
      ...nodeNotes(plan, metricsUrls.length > 0, registry),
      ...[proxy, webConsole].flatMap((tool) => tool?.warnings ?? []),
    ],
    advice: [
      ...openControlApi(control, settings),
      ...(secure ? secureLines(secure, settings, brokers, registryPort) : []),
      ...(release === undefined ? [] : [await releaseLine(release, request)]),
    ],
  };
}

/** For a node without a broker. @param port undefined for a voter without work */
export function controllerReadyEvent(plan: StartPlan, port: number | undefined, elapsedMs: number): ReadyEvent {
  const { settings } = plan;
  const common = {
    event: 'ready',
    dataFolders: foldersOnDisk(plan),
    elapsedMs: Math.round(elapsedMs),
    advice: [],
  } as const;
  if (port === undefined)
    return { ...common, kind: 'voter', nodes: [], notes: [`node ${settings.voter?.controller.id} is the controller`] };
  const [{ name, host, advertised } = { name: '', host: '', advertised: undefined }] = settings.controllerListeners;
  const reached = settings.candidate?.voters ?? [{ host: advertised?.host ?? host, port: advertised?.port || port }];
  const joining = `Brokers join with process.roles=broker and controller.quorum.bootstrap.servers=${reached.map(formatAddress).join()}`;
  return {
    ...common,
    kind: 'controller',
    nodes: [[{ name, host, port }]],
    notes: [joining, ...nodeNotes(plan, false, undefined)],
  };
}

/** A user who runs several voters expects to survive the loss of a node, but Apache Kafka's default is one replica. */
const replicaLines = ({ settings: { candidate, voter, config } }: StartPlan): string[] =>
  ((candidate ?? voter)?.voters.length ?? 0) > 1 && config.get('default.replication.factor') === 1
    ? ['New topics will have one replica, and so depend on one node; default.replication.factor=3 changes that']
    : [];

const openListeners = ({ addresses, openPorts }: Single, { listeners }: NodeSettings): OpenListener[] =>
  listeners.map(({ name, host }) => {
    const port = openPorts.get(name) ?? 0;
    const advertised = addresses.find(({ listener }) => listener === name);
    return advertised === undefined || advertised.port === port
      ? { name, host: advertised?.host ?? host, port }
      : { name, host, port, advertised: { host: advertised.host, port: advertised.port } };
  });

const advertisedListeners = (addresses: Broker['addresses'], settings: NodeSettings): OpenListener[] =>
  listenerNames(settings).flatMap((name) =>
    addresses.filter(({ listener }) => listener === name).map(({ host, port }) => ({ name, host, port })),
  );

/** The advertised addresses of a listener, with commas between them. */
const bootstrapServers = (brokers: Brokers, name: string): string =>
  brokers
    .flatMap(({ addresses }) => addresses.filter(({ listener }) => listener === name).map(formatAddress))
    .join(',');

const openRegistry = ({ schemaRegistry }: NodeSettings, port: number | undefined): NodeSettings['schemaRegistry'] =>
  schemaRegistry && port !== undefined ? { ...schemaRegistry, port } : undefined;

/** Only the HTTP interfaces that could open their ports count. */
function nodeNotes(plan: StartPlan, hasMetrics: boolean, schemaRegistry: NodeSettings['schemaRegistry']): string[] {
  const { settings } = plan;
  const { metrics, remoteStorage } = settings;
  return [
    ...replicaLines(plan),
    ...openAccess({
      ...settings,
      metrics: { ...metrics, listener: hasMetrics ? metrics.listener : undefined },
      schemaRegistry,
    }),
    ...(remoteStorage
      ? [`Remote storage for topics with remote.storage.enable=true is in ${placeOf(remoteStorage)}`]
      : []),
  ];
}

function placeOf({ location }: RemoteStorageSettings): string {
  if (location.kind === 'memory') return 'memory';
  const root = location.kind === 's3' ? `s3://${location.bucket}` : location.path;
  return `${root}/${location.prefix}`.replace(/\/$/, '');
}

/** The listeners that fit the settings for clients; that of `--secure` comes first. */
const securedListeners = (settings: NodeSettings, { signIn }: SecureFolder): string[] =>
  listenerNames(settings)
    .filter((name) => listenerProtocol(settings.config, name) === (signIn?.protocol ?? 'SASL_SSL'))
    .sort((one, other) => Number(other === 'SASL_SSL') - Number(one === 'SASL_SSL'));

/** Where clients connect. `isSecured` says that `--secure` has written their settings. */
export function clientAddresses(
  { settings, secure }: StartPlan,
  { brokers, registryPort }: Ready,
): { readonly bootstrapServers: string; readonly registryUrl: string | undefined; readonly isSecured: boolean } {
  const [secured] = secure === undefined ? [] : securedListeners(settings, secure);
  const registry = openRegistry(settings, registryPort);
  return {
    bootstrapServers: bootstrapServers(brokers, secured ?? listenerNames(settings)[0] ?? ''),
    registryUrl: registry && formatUrl(registry),
    isSecured: secured !== undefined,
  };
}

/** Other configs may have replaced the listener of `--secure`. */
function secureLines(
  folder: SecureFolder,
  settings: NodeSettings,
  brokers: Brokers,
  registryPort: number | undefined,
): string[] {
  const names = listenerNames(settings);
  const secured = securedListeners(settings, folder);
  const [listener] = secured;
  if (listener === undefined)
    return ['No listener has both TLS and passwords, so --secure wrote no settings for clients'];
  const registry = openRegistry(settings, registryPort);
  const clients = secured.length === names.length ? 'Clients' : `Clients of listener ${listener}`;
  return [
    folder.describe(bootstrapServers(brokers, listener), registry && formatUrl(registry), clients),
    settings.config.get('authorizer.class.name')
      ? 'Users other than super.users may do only what ACLs allow: see `ottla acls create --help`'
      : 'Every user may do everything; with --acls, users other than admin need ACLs',
  ];
}

async function releaseLine(release: string, request: Ready['request']): Promise<string> {
  const missing = await missingApis(new Map([[imitationConfigs.release, release]]), request);
  return `The broker imitates Apache Kafka ${release}${missing.length === 0 ? '' : `, without ${missing.join(', ')}`}`;
}
