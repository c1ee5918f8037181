import { extended } from '../../base/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { failure, isFailed, type Failure } from '../failure.ts';
import type { ShareKey } from '../share-key.ts';
import { COORDINATOR_ERRORS, type Persister } from '../state/persister.ts';
import { isReplaced, type StateArguments } from '../state/state-requests.ts';
import { clientFailure } from './share-partition.ts';

/** After these errors of the share coordinator, the state in memory is not the stored one. */
const FENCING: ReadonlySet<number> = new Set([
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.GROUP_ID_NOT_FOUND,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.UNKNOWN_SERVER_ERROR,
]);

type Loaded = Pick<StateArguments['write'], 'stateEpoch' | 'stateId' | 'leaderEpoch'>;

/** The state at the share coordinator that a leader has loaded and writes. */
export class StoredState {
  readonly #persister: Persister;
  readonly #key: ShareKey;
  readonly #loaded: Loaded;
  readonly #onFenced: (reason: Failure) => void;
  #checking: Promise<void> | undefined;

  constructor(
    persister: Persister,
    key: ShareKey,
    { stateEpoch, stateId, leaderEpoch }: Loaded,
    onFenced: (reason: Failure) => void,
  ) {
    this.#persister = persister;
    this.#key = key;
    this.#loaded = { stateEpoch, stateId, leaderEpoch };
    this.#onFenced = onFenced;
  }

  async write(state: Omit<StateArguments['write'], keyof Loaded>): Promise<Failure> {
    const result = clientFailure(await this.#persister.request('write', this.#key, extended(state, this.#loaded)));
    if (FENCING.has(result.errorCode)) this.#onFenced(result);
    return result;
  }

  /** Finds out whether an operator has replaced the state. Without new records, no write would show that. */
  check(): Promise<void> {
    return (this.#checking ??= this.#compare().finally(() => (this.#checking = undefined)));
  }

  async #compare(): Promise<void> {
    const { stateEpoch, stateId, leaderEpoch } = this.#loaded;
    const stored = await this.#persister.request('read', this.#key, { leaderEpoch });
    if (COORDINATOR_ERRORS.has(stored.errorCode)) return;
    if (isFailed(stored) || stored.stateEpoch !== stateEpoch || isReplaced(stateId, stored.stateId))
      this.#onFenced(failure(ErrorCode.NOT_LEADER_OR_FOLLOWER));
  }
}
