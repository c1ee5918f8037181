import {
  asBrokerOf,
  asBrokerOfCandidates,
  asOnlyController,
  mergeProperties,
  parseVoters,
  readControllerStore,
  splitList,
  standaloneProperties,
  type Properties,
  type Voter,
} from '../config/index.ts';
import { readNodeSettings, UnusableConfigError, type NodeSettings } from './settings.ts';
import type { CandidateSettings } from './start-candidate.ts';

const VOTERS = 'controller.quorum.voters';

/** A node that is one of several voters without a store: the voter with the lowest id is the only controller. */
export interface VoterSettings extends Pick<NodeSettings, 'config' | 'controllerListeners'> {
  /** In ascending order of their ids. */
  readonly voters: readonly Voter[];
  readonly controller: Voter;
  /** Whether this node is neither the controller nor a broker. */
  readonly isIdle: boolean;
}

export interface SettingsOfAnyNode extends NodeSettings {
  /** Set for one of several voters without a store, which must call `joinVoters` before it starts. */
  readonly voter: VoterSettings | undefined;
  /** Set for a voter with a store, which must call `startCandidate`. The other settings are then those of its broker. */
  readonly candidate: CandidateSettings | undefined;
}

/** Like `readNodeSettings`, but a node may be one of several voters. */
export function readSettingsOfAnyNode(
  given: Properties,
  options: Parameters<typeof readNodeSettings>[1],
): SettingsOfAnyNode {
  const entries = splitList(given.get(VOTERS) ?? '');
  const voters = parseVoters(entries);
  const [controller] = voters;
  const roles = splitList(given.get('process.roles') ?? 'broker,controller');
  const hasStore = readControllerStore(given).settings !== undefined;
  const isVoter = roles.includes('controller') && voters.length === entries.length;
  if (hasStore && isVoter && controller === undefined)
    refuse(
      'must name the controllers that share ottla.controller.store, as in 1@kafka1:9093,2@kafka2:9093,3@kafka3:9093',
    );
  if (controller === undefined || !isVoter || (voters.length === 1 && !hasStore))
    return { ...readNodeSettings(given, options), voter: undefined, candidate: undefined };
  const nodeId = Number(given.get('node.id') ?? 1);
  const repeated = voters.find(({ id }, at) => id === voters[at + 1]?.id);
  if (repeated !== undefined) refuse(`names node ${repeated.id} twice`);
  const self = voters.find(({ id }) => id === nodeId);
  const asController = readNodeSettings(asOnlyController(given, self ?? { ...controller, id: nodeId || 0 }), options);
  if (self === undefined) refuse(`does not name this node, ${nodeId}: correct node.id, or set process.roles=broker`);
  const { config, controllerListeners, controllerStore } = asController;
  if (controllerListeners.length === 0)
    refuse(
      `names ${voters.length > 1 ? 'several nodes' : 'this node'}, so listeners needs ${config.get('controller.listener.names')[0]}://:${self.port}`,
    );
  if (controllerStore !== undefined) {
    // The only voter may be the only broker too, and then keeps the defaults of a single node.
    const defaults = voters.length === 1 ? standaloneProperties : new Map([['node.id', String(nodeId)]]);
    const own = roles.includes('broker')
      ? readNodeSettings(asBrokerOfCandidates(mergeProperties(defaults, given), voters), options)
      : asController;
    const notes = [...own.notes, ...otherPort(self, controllerListeners)];
    if (controllerStore.kind === 'managed' && voters.length === 2)
      notes.push('with two voters, etcd needs both, so the loss of either stops the controller: add a third voter');
    return { ...own, notes, voter: undefined, candidate: { voters, config, controllerListeners, controllerStore } };
  }
  const isIdle = self !== controller && !roles.includes('broker');
  const settings =
    self === controller || isIdle ? asController : readNodeSettings(asBrokerOf(given, controller), options);
  const warning =
    `node ${controller.id} is the only controller of the voters ${voters.map(({ id }) => id).join(', ')}, and no other takes over: ` +
    'the cluster does not outlive that node. To change this, restart one voter after another with ottla.controller.store ' +
    '(docs/operating/controllers.md)';
  return {
    ...settings,
    notes: [...settings.notes, ...otherPort(self, controllerListeners), warning],
    voter: { voters, controller, isIdle, config, controllerListeners },
    candidate: undefined,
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
