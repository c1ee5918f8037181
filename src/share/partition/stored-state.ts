import { ErrorCode } from '../../wire/index.ts';
import { failure, isFailed, SUCCESS, type Failure } from '../failure.ts';
import type { ShareKey } from '../share-key.ts';
import { COORDINATOR_ERRORS, type Persister } from '../state/persister.ts';
import { endOfBatches } from '../state/state-batches.ts';
import { isReplaced, type StateArguments, type StateResult } from '../state/state-requests.ts';
import { clientFailure } from './share-partition.ts';

/** After these errors of the share coordinator, the state in memory is not the stored one. */
const FENCING: ReadonlySet<number> = new Set([
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.GROUP_ID_NOT_FOUND,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.UNKNOWN_SERVER_ERROR,
]);

const REPLACED = failure(ErrorCode.NOT_LEADER_OR_FOLLOWER);

type Epochs = Pick<StateArguments['write'], 'stateEpoch' | 'stateId' | 'leaderEpoch'>;
type Progress = Pick<StateResult, 'startOffset' | 'stateBatches'>;

/** The offset after the last record that has a state. No write lowers it. */
const endOf = ({ startOffset, stateBatches }: Progress): number => endOfBatches(stateBatches, startOffset);

/** The state at the share coordinator that a leader has loaded and writes. */
export class StoredState {
  readonly #persister: Persister;
  readonly #key: ShareKey;
  readonly #epochs: Epochs;
  readonly #onFenced: (reason: Failure) => void;
  /** The highest end that the coordinator has confirmed. */
  #endOffset: number;
  #checking: Promise<Failure> | undefined;
  /** The result of the last check. */
  #checked = SUCCESS;

  constructor(persister: Persister, key: ShareKey, loaded: Progress & Epochs, onFenced: (reason: Failure) => void) {
    this.#persister = persister;
    this.#key = key;
    this.#epochs = { stateEpoch: loaded.stateEpoch, stateId: loaded.stateId, leaderEpoch: loaded.leaderEpoch };
    this.#endOffset = endOf(loaded);
    this.#onFenced = onFenced;
  }

  async write(state: Omit<StateArguments['write'], keyof Epochs>): Promise<Failure> {
    const checked = this.#checking !== undefined || isFailed(this.#checked) ? await this.check() : SUCCESS;
    if (isFailed(checked)) return checked;
    const result = clientFailure(await this.#persister.request('write', this.#key, { ...state, ...this.#epochs }));
    if (FENCING.has(result.errorCode)) this.#onFenced(result);
    else if (!isFailed(result)) this.#endOffset = Math.max(this.#endOffset, endOf(state));
    return result;
  }

  /**
   * Finds out whether an operator has replaced the state. Writes wait for the result, and repeat a check that had no answer:
   * without `stateId`, Apache Kafka and Ottla 0.1.0 would store the former position in a group that was created again.
   */
  async check(): Promise<Failure> {
    if (this.#checked === REPLACED) return REPLACED;
    this.#checked = await (this.#checking ??= this.#compare());
    this.#checking = undefined;
    if (this.#checked === REPLACED) this.#onFenced(REPLACED);
    return this.#checked;
  }

  async #compare(): Promise<Failure> {
    const endOffset = this.#endOffset;
    const { stateEpoch, stateId, leaderEpoch } = this.#epochs;
    const stored = await this.#persister.request('read', this.#key, { leaderEpoch });
    if (COORDINATOR_ERRORS.has(stored.errorCode)) return clientFailure(stored);
    if (isFailed(stored) || isReplaced(stateId, stored.stateId)) return REPLACED;
    return stored.stateEpoch === stateEpoch && endOf(stored) >= endOffset ? SUCCESS : REPLACED;
  }
}
