import { extended } from '../../base/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { failure, isFailed, type Failure } from '../failure.ts';
import type { ShareKey } from '../share-key.ts';
import type { Persister } from '../state/persister.ts';
import type { StateArguments, StateResult } from '../state/state-requests.ts';
import { clientFailure } from './share-partition.ts';

/** After these errors of the share coordinator, the state in memory is not the stored one. */
const FENCING: ReadonlySet<number> = new Set([
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.GROUP_ID_NOT_FOUND,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.UNKNOWN_SERVER_ERROR,
]);

const REPLACED = failure(ErrorCode.NOT_LEADER_OR_FOLLOWER);

/** The state at the share coordinator that a leader has loaded and writes. */
export class StoredState {
  readonly #persister: Persister;
  readonly #key: ShareKey;
  readonly #stateEpoch: number;
  readonly #onFenced: (reason: Failure) => void;
  /** The highest start offset that the coordinator has confirmed. No write lowers it. */
  #startOffset: number;
  #checking: Promise<void> | undefined;
  #isReplaced = false;

  constructor(persister: Persister, key: ShareKey, loaded: StateResult, onFenced: (reason: Failure) => void) {
    this.#persister = persister;
    this.#key = key;
    this.#stateEpoch = loaded.stateEpoch;
    this.#startOffset = loaded.startOffset;
    this.#onFenced = onFenced;
  }

  async write(state: Omit<StateArguments['write'], 'stateEpoch'>): Promise<Failure> {
    if (this.#checking !== undefined) await this.#checking;
    if (this.#isReplaced) return REPLACED;
    const result = clientFailure(
      await this.#persister.request('write', this.#key, extended(state, { stateEpoch: this.#stateEpoch })),
    );
    if (FENCING.has(result.errorCode)) this.#onFenced(result);
    else if (!isFailed(result)) this.#startOffset = Math.max(this.#startOffset, state.startOffset);
    return result;
  }

  /**
   * Finds out whether an operator has replaced the state. Writes wait for the result: a group that was deleted and created again
   * repeats its state epochs, so the coordinator would accept the former position.
   */
  check(): void {
    this.#checking ??= this.#compare().finally(() => (this.#checking = undefined));
  }

  async #compare(): Promise<void> {
    const startOffset = this.#startOffset;
    const stored = await this.#persister.request('summary', this.#key, { leaderEpoch: 0 });
    if (!isFailed(stored) && stored.stateEpoch === this.#stateEpoch && stored.startOffset >= startOffset) return;
    // Without an answer, the next load decides.
    this.#isReplaced = true;
    this.#onFenced(REPLACED);
  }
}
