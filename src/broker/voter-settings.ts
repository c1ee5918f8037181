import { asBrokerOf, asOnlyController, parseVoters, splitList, type Properties, type Voter } from '../config/index.ts';
import { readNodeSettings, UnusableConfigError, type NodeSettings } from './settings.ts';

const VOTERS = 'controller.quorum.voters';

/** A node that is one of several voters. Ottla has no elections: the voter with the lowest id is the only controller. */
export interface VoterSettings extends Pick<NodeSettings, 'config' | 'controllerListeners'> {
  /** In ascending order of their ids. */
  readonly voters: readonly Voter[];
  readonly controller: Voter;
  /** Whether this node is neither the controller nor a broker. */
  readonly isIdle: boolean;
}

/** Like `readNodeSettings`, but a node may be one of several voters. It must then call `joinVoters` before it starts. */
export function readSettingsOfAnyNode(
  given: Properties,
  options: Parameters<typeof readNodeSettings>[1],
): NodeSettings & { readonly voter: VoterSettings | undefined } {
  const entries = splitList(given.get(VOTERS) ?? '');
  const voters = parseVoters(entries);
  const [controller] = voters;
  const roles = splitList(given.get('process.roles') ?? 'broker,controller');
  if (controller === undefined || entries.length < 2 || voters.length < entries.length || !roles.includes('controller'))
    return { ...readNodeSettings(given, options), voter: undefined };
  const nodeId = Number(given.get('node.id') ?? 1);
  const repeated = voters.find(({ id }, at) => id === voters[at + 1]?.id);
  if (repeated !== undefined) refuse(`names node ${repeated.id} twice`);
  const self = voters.find(({ id }) => id === nodeId);
  const asController = readNodeSettings(asOnlyController(given, self ?? { ...controller, id: nodeId || 0 }), options);
  if (self === undefined) refuse(`does not name this node, ${nodeId}: correct node.id, or set process.roles=broker`);
  const { config, controllerListeners } = asController;
  if (controllerListeners.length === 0)
    refuse(`names several nodes, so listeners needs ${config.get('controller.listener.names')[0]}://:${self.port}`);
  const isIdle = self !== controller && !roles.includes('broker');
  const settings =
    self === controller || isIdle ? asController : readNodeSettings(asBrokerOf(given, controller), options);
  const warning =
    `node ${controller.id} is the only controller of the voters ${voters.map(({ id }) => id).join(', ')}, and no other takes over: ` +
    "the cluster does not outlive that node. Apache Kafka's controllers give this (docs/operating/cluster.md)";
  return {
    ...settings,
    notes: [...settings.notes, ...otherPort(self, controllerListeners), warning],
    voter: { voters, controller, isIdle, config, controllerListeners },
  };
}

/** Only a warning, because the port may be forwarded. */
function otherPort({ port }: Voter, listeners: NodeSettings['controllerListeners']): string[] {
  if (listeners.some((each) => each.port === port)) return [];
  return [`${VOTERS} has the port ${port} for this node, but its controller listener has ${listeners[0]?.port}`];
}

function refuse(problem: string): never {
  throw new UnusableConfigError([{ name: VOTERS, message: `${VOTERS} ${problem}` }]);
}
