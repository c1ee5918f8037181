/**
 * Several voters agree on their only controller, the lowest id (docs/operating/cluster.md#one-controller-without-etcd). This is no election:
 *
 * - Each voter answers DescribeVoter on its controller listener, and asks all others again and again.
 * - Another voter accepts the process that it finds at the address of the lowest id, if that one has the same voters. It first
 *   stores them in its folder, which from then on refuses any other controller.
 * - The lowest id becomes the controller when all others have accepted its process. At later starts with the same voters a
 *   majority is sufficient, because the rest cannot elect a leader with Apache Kafka.
 *   It also waits while any voter finds another process with the lowest id, such as one on a copy of the folder.
 * - A node stops as soon as another voter is Apache Kafka, or a second controller. The controller stops when a voter accepts a
 *   later process.
 */
import { holdProcess, randomUuid, sleep, type Clock, type Logger } from '../base/index.ts';
import type { Voter } from '../config/index.ts';
import { formatAddress } from '../adapters/http/index.ts';
import {
  agreedVoters,
  emptyImage,
  hasQuorumState,
  MetadataLogError,
  refuseForVoter,
  storeAgreedVoters,
} from '../metadata/index.ts';
import { NodeClient, NodeUnavailableError, type Connect } from '../adapters/network/index.ts';
import { ConnectionRates } from '../security/authorization/index.ts';
import { BufferPool, Listeners, Pipeline, route, voterRoutes, type Route } from '../server/index.ts';
import { DescribeCandidate, DescribeVoter, type Infer } from '../wire/index.ts';
import { ApiVersions, BrokerRegistration, Vote } from '../wire/messages/index.ts';
import type { Environment } from './broker.ts';
import { acceptLimits, connectionLimits, quotaWindows } from './effective-configs.ts';
import { openSecurity, type Security } from './security.ts';
import type { VoterSettings } from './voter-settings.ts';

const TIMEOUT_MS = 2_000;
/** The pause between two requests to a voter: until this node may start, and afterwards. */
const PAUSE_MS = { waiting: 100, started: 1_000 } as const;
/** Nodes that start together find each other within this time, so only a longer wait is logged. */
const LOG_AFTER_MS = 3_000;
const MAX_BUFFER_BYTES = 1024 * 1024;

type Description = Infer<typeof DescribeVoter.response>;

/** What answers at the address of a voter. */
type Found =
  | { readonly kind: 'voter'; readonly description: Description }
  | { readonly kind: 'controller' | 'candidate' | 'Apache Kafka' }
  | { readonly kind: 'nothing'; readonly reason: string };

export interface JoinedVoters {
  /** Resolves when this process must end at once, because the cluster may get a second controller. */
  readonly failed: Promise<Error>;
}

/**
 * Resolves when this node may start: as the controller, or because the controller runs. Waits without a limit, as Apache Kafka's
 * voters do. Rejects with MetadataLogError, ListenError, FileError or UnusableConfigError.
 */
export async function joinVoters(settings: VoterSettings, environment: Environment): Promise<JoinedVoters> {
  const { config, controllerListeners } = settings;
  const agreement = new Agreement(settings, environment);
  const security = await openSecurity(config, controllerListeners, { ...environment, image: () => emptyImage('') });
  const routes = [route(DescribeVoter, { versions: [0, 0] }, () => agreement.describe())];
  const listening = await openVoterListener(settings, security, routes, environment);
  await holdProcess(agreement.reach(security.connect.controllers));
  if (agreement.isController) await listening.close();
  return agreement;
}

class Agreement {
  readonly failed: Promise<Error>;
  readonly isController: boolean;
  readonly #settings: VoterSettings;
  readonly #environment: Environment;
  readonly #nodeId: number;
  readonly #folder: string;
  readonly #ids: readonly number[];
  readonly #processId: string;
  /** The number of other voters that must accept this process as the controller. */
  readonly #needed: number;
  /** For each other voter that was asked: why this node cannot count on it; undefined if it can. */
  readonly #obstacles = new Map<number, string | undefined>();
  /** The last answer of each other voter that has answered. */
  readonly #answers = new Map<number, Description>();
  /** The voters that now find another process with the id of this controller. */
  readonly #ofOtherProcess = new Set<number>();
  #acceptedProcessId = '';
  #findsController = false;
  #isReached = false;
  #reached: () => void = () => {};
  #fail: (error: Error) => void = () => {};

  constructor(settings: VoterSettings, environment: Environment) {
    const { config, voters, controller } = settings;
    const { fs, random } = environment;
    this.#settings = settings;
    this.#environment = environment;
    this.#nodeId = config.get('node.id');
    this.#folder = config.get('metadata.log.dir');
    this.#ids = voters.map(({ id }) => id);
    this.#processId = randomUuid(random);
    this.isController = this.#nodeId === controller.id;
    this.failed = new Promise((fail) => (this.#fail = fail));
    refuseForVoter(fs, this.#folder, this.#nodeId, controller.id);
    const isRestart = hasQuorumState(fs, this.#folder) && agreedVoters(fs, this.#folder).join() === this.#ids.join();
    this.#needed = isRestart ? Math.floor(voters.length / 2) : voters.length - 1;
  }

  describe(): Description {
    return {
      nodeId: this.#nodeId,
      voters: this.#ids.map((voterId) => ({ voterId })),
      processId: this.#processId,
      acceptedProcessId: this.#acceptedProcessId,
      findsController: this.#findsController,
    };
  }

  async reach(connect: Connect): Promise<void> {
    const reached = new Promise<void>((resolve) => (this.#reached = resolve));
    for (const voter of this.#settings.voters)
      if (voter.id !== this.#nodeId) this.#watch(voter, connect).catch(this.#fail);
    await Promise.race([reached, this.failed.then((error) => Promise.reject(error))]);
  }

  async #watch(voter: Voter, connect: Connect): Promise<never> {
    const { clock, logger, fs } = this.#environment;
    const client = new NodeClient({ ...voter, clientId: String(this.#nodeId), connect, clock });
    const log = delayedWarnings(logger, clock);
    for (;;) {
      const obstacle = this.#judge(voter, await ask(client));
      this.#obstacles.set(voter.id, obstacle);
      if (!this.#isReached && this.#mayStart()) {
        storeAgreedVoters(fs, this.#folder, this.#ids);
        this.#isReached = true;
        this.#reached();
      }
      if (!this.#isReached && obstacle !== undefined) log(`this node waits for ${nameOf(voter)}: ${obstacle}`);
      await sleep(clock, this.#isReached ? PAUSE_MS.started : PAUSE_MS.waiting);
    }
  }

  #mayStart(): boolean {
    if (this.#obstacles.size < this.#ids.length - 1 || this.#ofOtherProcess.size > 0) return false;
    if (!this.isController) return this.#obstacles.get(this.#settings.controller.id) === undefined;
    return [...this.#obstacles.values()].filter((obstacle) => obstacle === undefined).length >= this.#needed;
  }

  /** Returns the obstacle, if there is one. Throws MetadataLogError if this node must stop. */
  #judge(voter: Voter, found: Found): string | undefined {
    const { controller } = this.#settings;
    if (voter === controller) this.#findsController = found.kind === 'controller' || found.kind === 'candidate';
    this.#ofOtherProcess.delete(voter.id);
    switch (found.kind) {
      case 'Apache Kafka':
        throw new MetadataLogError(
          `${nameOf(voter)} is Apache Kafka, and Ottla cannot vote in its quorum: run all voters with Ottla, or run all with ` +
            'Apache Kafka and give this node process.roles=broker and a node.id of its own',
        );
      case 'controller':
        if (voter === controller) return undefined;
        throw new MetadataLogError(
          `${nameOf(voter)} is a controller, but node ${controller.id} must be the only one: give all nodes the same ` +
            'controller.quorum.voters',
        );
      case 'candidate':
        return voter === controller ? undefined : 'it runs with ottla.controller.store; give that to all voters';
      case 'nothing':
        return found.reason;
      case 'voter':
        return this.#judgeVoter(voter, found.description);
    }
  }

  #judgeVoter(voter: Voter, description: Description): string | undefined {
    const { nodeId, voters, processId } = description;
    const { controller } = this.#settings;
    const ids = voters.map(({ voterId }) => voterId);
    if (nodeId !== voter.id) return `node ${nodeId} answers there; correct node.id or controller.quorum.voters`;
    if (ids.join() !== this.#ids.join())
      return `it has the voters ${ids.join(', ')}; give all nodes the same controller.quorum.voters`;
    if (this.isController) return this.#judgeAcceptance(voter, description);
    if (voter !== controller) return undefined;
    storeAgreedVoters(this.#environment.fs, this.#folder, this.#ids);
    this.#acceptedProcessId = processId;
    this.#findsController = true;
    return 'it waits for other voters';
  }

  #judgeAcceptance(voter: Voter, description: Description): string | undefined {
    const { acceptedProcessId, findsController } = description;
    // A first answer may name the process before this one.
    const before = this.#answers.get(voter.id)?.acceptedProcessId ?? acceptedProcessId;
    this.#answers.set(voter.id, description);
    if (acceptedProcessId === this.#processId) return undefined;
    if (this.#isReached && acceptedProcessId !== '' && acceptedProcessId !== before)
      throw new MetadataLogError(
        `${nameOf(voter)} has accepted another process as node ${this.#nodeId}, which replaces this one: run only one of them`,
      );
    if (findsController) this.#ofOtherProcess.add(voter.id);
    return (
      `it does not find this process at its address of node ${this.#nodeId}; ` +
      (findsController ? 'stop the process that it finds, or ' : '') +
      'check controller.quorum.voters there'
    );
  }
}

const nameOf = (voter: Voter): string => `voter ${voter.id} at ${formatAddress(voter)}`;

async function ask(client: NodeClient): Promise<Found> {
  try {
    const software = { clientSoftwareName: '', clientSoftwareVersion: '' };
    const { apiKeys } = await client.send(ApiVersions, software, { timeoutMs: TIMEOUT_MS, version: 0 });
    const serves = ({ apiKey }: { readonly apiKey: number }): boolean => apiKeys.some((each) => each.apiKey === apiKey);
    if (serves(Vote.request)) return { kind: 'Apache Kafka' };
    if (serves(DescribeCandidate.request)) return { kind: 'candidate' };
    if (serves(BrokerRegistration.request)) return { kind: 'controller' };
    if (!serves(DescribeVoter.request))
      return {
        kind: 'nothing',
        reason: "that is a listener for clients; name the port of the node's controller listener",
      };
    return { kind: 'voter', description: await client.send(DescribeVoter, {}, { timeoutMs: TIMEOUT_MS }) };
  } catch (error) {
    if (!(error instanceof NodeUnavailableError)) throw error;
    return { kind: 'nothing', reason: error.message };
  }
}

/** Logs a message if it differs from the last one, but not in the first seconds. */
function delayedWarnings(logger: Logger, clock: Clock): (message: string) => void {
  const from = clock.elapsed() + LOG_AFTER_MS;
  let last = '';
  return (message) => {
    if (clock.elapsed() >= from && message !== last) logger.warn((last = message));
  };
}

/** Serves these routes on the controller listeners, behind their sign-in. */
export async function openVoterListener(
  { config, controllerListeners }: VoterSettings,
  security: Security,
  routes: readonly Route[],
  { clock, logger }: Environment,
): Promise<Listeners> {
  const accept = acceptLimits(config);
  const listening = new Listeners({
    pool: new BufferPool(MAX_BUFFER_BYTES, clock),
    limits: connectionLimits(config),
    maxQueuedBytes: config.get('queued.max.request.bytes'),
    accept: () => accept,
    clock,
    logger,
  });
  for (const plan of controllerListeners) await listening.open(plan, security.listeners.get(plan.name));
  const limits = { maxReplyBytes: MAX_BUFFER_BYTES, maxUnsentBytes: MAX_BUFFER_BYTES };
  const { clientQuotas } = emptyImage('');
  listening.serve(
    new Pipeline(voterRoutes(routes), { logger, clock, metrics: undefined, ...limits }),
    new ConnectionRates(
      () => clientQuotas,
      () => accept,
      quotaWindows(config),
    ),
  );
  return listening;
}
