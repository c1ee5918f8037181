/** The lines that `ottla start` prints when clients can connect. Scripts and the packages for tests read them. */
import type { Broker, NodeSettings } from '../../../broker/index.ts';
import { listenerProtocol, type RemoteStorageSettings } from '../../../config/index.ts';
import { formatAddress, formatUrl } from '../../../adapters/http/index.ts';
import { imitationConfigs, missingApis } from '../../../server/index.ts';
import { listenerNames, type SecureFolder } from '../plan/secure-folder.ts';
import type { RunningBrokers } from '../runners/running.ts';
import type { StartPlan } from '../plan/start-plan.ts';
import { loopbackOnly, openAccess, openControlApi } from './open-access.ts';

type Brokers = RunningBrokers['brokers'];
type Single = Pick<Broker, 'addresses' | 'openPorts'>;
type Ready = Pick<RunningBrokers, 'brokers' | 'request' | 'registryPort' | 'controlPort' | 'composeLines'> & {
  readonly single?: Single | undefined;
};

/** With `--secure`, it writes the settings of clients, which must exist before a script sees the first line. */
export async function readyMessage(
  plan: StartPlan,
  { brokers, single, request, registryPort, controlPort, composeLines = [] }: Ready,
  toolLines: readonly string[],
  elapsedMs: number,
): Promise<string> {
  const { settings, secure } = plan;
  const { control, as: release } = plan.options;
  const data = dataText(plan, elapsedMs);
  const metricsPorts = brokers.flatMap(({ metricsPort }) => metricsPort ?? []);
  return text([
    ...(control ? [`Control API: http://${address(control.host, controlPort ?? 0)}/openapi.json`] : []),
    ...(single ? brokerLines(single, settings, data) : clusterLines(brokers, settings, data)),
    ...loopbackOnly(plan.options, settings),
    ...replicaLines(plan),
    ...interfaceLines(settings, metricsPorts, registryPort),
    ...toolLines,
    ...openControlApi(control, settings),
    ...(secure ? secureLines(secure, settings, brokers, registryPort) : []),
    ...(release === undefined ? [] : [await releaseLine(release, request)]),
    ...composeLines,
  ]);
}

/** The message of a node without a broker. @param port undefined for a voter without work */
export function controllerReadyMessage(plan: StartPlan, port: number | undefined, elapsedMs: number): string {
  const { settings } = plan;
  if (port === undefined)
    return text([`This voter is ready and has no work: node ${settings.voter?.controller.id} is the controller`]);
  const [{ host, advertised } = { host: '', advertised: undefined }] = settings.controllerListeners;
  const reached =
    settings.candidate?.voters.map(formatAddress).join() ?? address(advertised?.host ?? host, advertised?.port || port);
  return text([
    `The Ottla controller is ready on ${address(host, port)}, ${dataText(plan, elapsedMs)}`,
    `Brokers join with process.roles=broker and controller.quorum.bootstrap.servers=${reached}`,
    ...replicaLines(plan),
    ...interfaceLines(settings, [], undefined),
  ]);
}

/** Whoever runs several voters expects to survive the loss of a node, but Apache Kafka's default is one replica. */
const replicaLines = ({ settings: { candidate, voter, config } }: StartPlan): string[] =>
  ((candidate ?? voter)?.voters.length ?? 0) > 1 && config.get('default.replication.factor') === 1
    ? ['New topics will have one replica, and so depend on one node; default.replication.factor=3 changes that']
    : [];

const text = (lines: readonly string[]): string => `${lines.join('\n')}\n`;

const dataText = ({ isInMemory, folders }: StartPlan, elapsedMs: number): string =>
  `data in ${isInMemory ? 'memory' : folders.join(', ')} (${Math.round(elapsedMs)} ms)`;

/** @param host empty for all interfaces */
const address = (host: string, port: number): string => formatAddress({ host, port });

/** The first line contains the open ports. */
function brokerLines({ addresses, openPorts }: Single, { listeners }: NodeSettings, data: string): string[] {
  const open: string[] = [];
  const lines: string[] = [];
  for (const { name, host } of listeners) {
    const port = openPorts.get(name) ?? 0;
    const advertised = addresses.find(({ listener }) => listener === name);
    open.push(address(advertised?.port === port ? advertised.host : host, port));
    if (advertised !== undefined && advertised.port !== port)
      lines.push(`Clients of ${open.at(-1)} connect to ${formatAddress(advertised)}`);
  }
  return [`Ottla is ready on ${open.join(', ')}, ${data}`, ...lines];
}

function clusterLines(brokers: Brokers, settings: NodeSettings, data: string): string[] {
  const [first = '', ...others] = listenerNames(settings);
  const count = brokers.length === 1 ? '1 broker' : `${brokers.length} brokers`;
  return [
    `Ottla is ready: ${count} on ${bootstrapServers(brokers, first)}, ${data}`,
    ...others.map((name) => `Listener ${name} is on ${bootstrapServers(brokers, name)}`),
  ];
}

/** The advertised addresses of a listener, with commas between them. */
const bootstrapServers = (brokers: Brokers, name: string): string =>
  brokers
    .flatMap(({ addresses }) => addresses.filter(({ listener }) => listener === name).map(formatAddress))
    .join(',');

const openRegistry = ({ schemaRegistry }: NodeSettings, port: number | undefined): NodeSettings['schemaRegistry'] =>
  schemaRegistry && port !== undefined ? { ...schemaRegistry, port } : undefined;

/** What is open without signing in, and the addresses of the HTTP interfaces that could open their ports. */
function interfaceLines(
  settings: NodeSettings,
  metricsPorts: readonly number[],
  registryPort: number | undefined,
): string[] {
  const listener = metricsPorts.length === 0 ? undefined : settings.metrics.listener;
  const schemaRegistry = openRegistry(settings, registryPort);
  const lines = openAccess({ ...settings, metrics: { ...settings.metrics, listener }, schemaRegistry });
  if (settings.remoteStorage !== undefined)
    lines.push(`Remote storage for topics with remote.storage.enable=true is in ${placeOf(settings.remoteStorage)}`);
  if (listener !== undefined)
    lines.push(`Metrics and health are on ${metricsPorts.map((port) => formatUrl({ ...listener, port })).join(', ')}`);
  if (schemaRegistry !== undefined) lines.push(`The schema registry is on ${formatUrl(schemaRegistry)}`);
  return lines;
}

function placeOf({ location }: RemoteStorageSettings): string {
  if (location.kind === 'memory') return 'memory';
  const root = location.kind === 's3' ? `s3://${location.bucket}` : location.path;
  return `${root}/${location.prefix}`.replace(/\/$/, '');
}

/** The listeners with TLS and passwords; that of `--secure` comes first. */
const securedListeners = (settings: NodeSettings): string[] =>
  listenerNames(settings)
    .filter((name) => listenerProtocol(settings.config, name) === 'SASL_SSL')
    .sort((one, other) => Number(other === 'SASL_SSL') - Number(one === 'SASL_SSL'));

/** Where clients connect. `isSecured` says that `--secure` has written their settings. */
export function clientAddresses(
  { settings, secure }: StartPlan,
  { brokers, registryPort }: Ready,
): { readonly bootstrapServers: string; readonly registryUrl: string | undefined; readonly isSecured: boolean } {
  const [secured] = secure === undefined ? [] : securedListeners(settings);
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
  const secured = securedListeners(settings);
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
  return `Clients get the APIs of Apache Kafka ${release}${missing.length === 0 ? '' : `, without ${missing.join(', ')}`}`;
}
