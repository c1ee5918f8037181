import type { Address } from '../../adapters/network/index.ts';

/** The active controller: the leader of the metadata quorum. */
export interface ActiveController extends Address {
  readonly nodeId: number;
}

interface NodeEndpoint extends Address {
  readonly nodeId: number;
}

/** The leader of the metadata quorum, as named in the controllers' responses. */
export class QuorumLeader {
  readonly #staticVoters: ReadonlyMap<number, Address>;
  #epoch: number;
  #onElected = (): void => {};
  /** The leader with its advertised address. */
  #leader: ActiveController | undefined;
  /** Whether the advertised address has answered in this epoch; undefined before the first attempt. */
  #isReachable: boolean | undefined;
  /** The leader with a configured address, if its advertised one, such as localhost, does not work from this machine. */
  #substitute: ActiveController | undefined;

  /**
   * @param epoch the last known epoch
   * @param staticVoters addresses of `controller.quorum.voters`, for controllers before Kafka 3.9, whose responses
   * contain no addresses
   */
  constructor(epoch: number, staticVoters: ReadonlyMap<number, Address>) {
    this.#epoch = epoch;
    this.#staticVoters = staticVoters;
  }

  /** Sets the callback for a leader that is new, or has a new epoch. Call it once. */
  follow(onElected: () => void): void {
    this.#onElected = onElected;
  }

  get epoch(): number {
    return this.#epoch;
  }

  /** Undefined until it is known, and during an election. */
  get current(): ActiveController | undefined {
    return this.#substitute ?? this.#leader;
  }

  /** The leader has served its log at this address. */
  answeredAt(address: Address): void {
    if (isSame(address, this.#leader)) this.#isReachable = true;
    else if (this.#isReachable === false && this.#leader !== undefined)
      this.#substitute = { nodeId: this.#leader.nodeId, host: address.host, port: address.port };
  }

  /** No controller of this cluster has answered at this address. */
  failedAt(address: Address): void {
    if (isSame(address, this.#leader)) this.#isReachable ??= false;
    if (isSame(address, this.#substitute)) this.#substitute = undefined;
  }

  /** Updates the leader from a response. Ignores a response with an earlier epoch, and returns false. */
  update(
    { leaderId, leaderEpoch }: { readonly leaderId: number; readonly leaderEpoch: number },
    endpoints: readonly NodeEndpoint[],
  ): boolean {
    if (leaderEpoch < this.#epoch) return false;
    if (leaderEpoch > this.#epoch) this.#leader = this.#substitute = this.#isReachable = undefined;
    this.#epoch = leaderEpoch;
    const address = endpoints.find(({ nodeId }) => nodeId === leaderId) ?? this.#staticVoters.get(leaderId);
    if (address === undefined) return true;
    const isNew = this.#leader === undefined;
    this.#leader = { nodeId: leaderId, host: address.host, port: address.port };
    if (isNew) this.#onElected();
    return true;
  }
}

const isSame = (one: Address, other: Address | undefined): boolean =>
  one.host === other?.host && one.port === other.port;
