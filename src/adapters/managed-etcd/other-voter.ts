import type { Clock } from '../../base/index.ts';
import { formatAddress, type HttpAddress } from '../http/index.ts';
import { NodeClient, NodeUnavailableError, type Connect } from '../network/index.ts';
import { ErrorCode, errorName, ManageEtcd, type Infer } from '../../wire/index.ts';
import { CHANGE_TIMEOUT_MS } from './etcd-cluster.ts';

/** Each includes a TLS handshake and a sign-in, which a shorter limit would abort again and again on a busy machine. */
const TIMEOUTS_MS = { describe: 5_000, lead: CHANGE_TIMEOUT_MS, admit: 4 * CHANGE_TIMEOUT_MS } as const;

export type Description = Infer<typeof ManageEtcd.response>;

/** `obstacle` starts with the name of the voter. */
export type Finding =
  | { readonly description: Description; readonly obstacle?: undefined }
  | { readonly description?: undefined; readonly obstacle: string; readonly runsWithoutEtcd?: boolean };

interface Voter extends HttpAddress {
  readonly id: number;
}

export interface VoterOptions {
  readonly nodeId: number;
  /** All voters, in ascending order of their ids. */
  readonly voters: readonly Voter[];
  /** Opens signed-in connections to controller listeners. */
  readonly connect: Connect;
  readonly clock: Clock;
}

export const otherVoters = (options: VoterOptions): OtherVoter[] =>
  options.voters.filter(({ id }) => id !== options.nodeId).map((voter) => new OtherVoter(voter, options));

export class OtherVoter {
  readonly id: number;
  readonly name: string;
  readonly newClient: () => NodeClient;
  readonly #options: VoterOptions;
  /** One for each action, because a voter that admits this node asks back meanwhile, and responses keep their order. */
  readonly #clients: Readonly<Record<keyof typeof TIMEOUTS_MS, NodeClient>>;

  constructor(voter: Voter, options: VoterOptions) {
    const { nodeId, connect, clock } = options;
    this.id = voter.id;
    this.name = `voter ${voter.id} at ${formatAddress(voter)}`;
    this.#options = options;
    this.newClient = () => new NodeClient({ ...voter, clientId: String(nodeId), connect, clock });
    this.#clients = { describe: this.newClient(), lead: this.newClient(), admit: this.newClient() };
  }

  /** Only a response of the right node with the same voters counts. */
  async ask(action: keyof typeof TIMEOUTS_MS): Promise<Finding> {
    const { nodeId, voters } = this.#options;
    const blocked = (problem: string): Finding => ({ obstacle: `${this.name}: ${problem}` });
    let description: Description;
    try {
      const limit = { timeoutMs: TIMEOUTS_MS[action] };
      description = await this.#clients[action].send(ManageEtcd, { action, voterId: nodeId }, limit);
    } catch (error) {
      if (!(error instanceof NodeUnavailableError)) throw error;
      if (error.reason !== 'no common version') return blocked(error.message);
      return { obstacle: `${this.name}: it runs without ottla.controller.store=managed`, runsWithoutEtcd: true };
    }
    const { errorCode, problem } = description;
    const ids = description.voters.map(({ voterId }) => voterId);
    if (errorCode !== ErrorCode.NONE)
      return blocked(`${errorName(errorCode)}; add the user of this node to its super.users`);
    if (description.nodeId !== this.id)
      return blocked(`node ${description.nodeId} responds there; correct node.id or controller.quorum.voters`);
    if (ids.join() !== voters.map(({ id }) => id).join())
      return blocked(`it has the voters ${ids.join(', ')}; give all nodes the same controller.quorum.voters`);
    return problem === '' ? { description } : blocked(problem);
  }

  close(): void {
    for (const client of Object.values(this.#clients)) client.close();
  }
}
