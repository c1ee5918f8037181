/**
 * The state of the registry, and the only partition of `_schemas`. Other registries may write to the partition too, so the state
 * is brought up to date with it before each read and change.
 */
import { messageOf, nextTurn, Sequence, type Clock, type Logger } from '../../base/index.ts';
import { isKafkaError, type ConsumedRecord } from '../../client/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { registryRecordSerializer } from './records.ts';
import type { Change } from './registration.ts';
import { RegistryError } from './registry-error.ts';
import type { LogEnd, RecordId, SchemasLog } from './schemas-log.ts';
import { RegistryState } from './state.ts';
import { SCHEMAS_TOPIC } from './topic.ts';

/** Bytes of the records that are replayed within one turn of the event loop. */
const SLICE_BYTES = 128 * 1024;

/** The highest schema ids that were read, by the id of the topic and by context. They outlast lost records. */
export type HighestIds = Map<string | undefined, Map<string, number>>;

export interface RegistryStoreOptions {
  readonly log: SchemasLog;
  readonly highestIds: HighestIds;
  /** Creates the topic. Resolves when its partition has a leader. */
  readonly createTopic: () => Promise<void>;
  readonly clock: Clock;
  readonly logger: Logger;
}

type Decide<T> = (state: RegistryState) => Change<T> | Promise<Change<T>>;
export type StoreChange = <T>(decide: Decide<T>) => Promise<T>;

export class RegistryStore {
  readonly #options: RegistryStoreOptions;
  #topicId: string | undefined;
  #state = new RegistryState(new Map());
  /** Offset of the next record to replay. */
  #next = 0;
  /** The epoch of the last leader that had all replayed records. */
  #leaderEpoch = -1;
  #lastReplayed: RecordId | undefined;
  /** Counts the changes of the state. */
  #revision = 0;
  /** Reads do not wait for changes, whose decisions can take seconds. */
  readonly #reads = new Sequence();
  readonly #changes = new Sequence();
  /** The read that has not begun yet. All requests that arrive until then share it. */
  #nextRead: Promise<RegistryState> | undefined;

  constructor(options: RegistryStoreOptions) {
    this.#options = options;
  }

  get revision(): number {
    return this.#revision;
  }

  /** The state after all committed records. */
  read(): Promise<RegistryState> {
    if (this.isCurrent()) return Promise.resolve(this.#state);
    return (this.#nextRead ??= this.#reads.run(() => {
      this.#nextRead = undefined;
      return this.#catchUp();
    }));
  }

  /**
   * Calls `decide`, writes its records and replays them. Resolves when they are committed.
   * Rejects with the error of `decide`, or with RegistryError 50001.
   */
  change<T>(decide: Decide<T>): Promise<T> {
    return this.steps((step) => step(decide));
  }

  /**
   * Like `change`, but decides while other changes go on, and again if one of them came first. So a slow decision that fails or
   * writes nothing delays no other request.
   */
  async changeOptimistically<T>(decide: Decide<T>): Promise<T> {
    const { change, revision } = await this.#decide(decide);
    if (change.records.length === 0) return change.result;
    return this.change((state) => (revision === this.#revision ? change : decide(state)));
  }

  /** Makes several changes, each on the state after the previous one. No other change can come between them. */
  steps<T>(run: (step: StoreChange) => Promise<T>): Promise<T> {
    return this.#changes.run(() => run((decide) => this.#step(decide)));
  }

  /**
   * Reads the new records, and stores the highest ids that the topic no longer has, so that every successor of the elected registry
   * skips them. Any registry may write these records, because they give out no id.
   */
  async preserveIds(): Promise<void> {
    const records = (await this.read()).keepingHighestIds([]);
    if (records.length > 0) await this.#options.log.append(records);
  }

  async #decide<T>(decide: Decide<T>): Promise<{ readonly change: Change<T>; readonly revision: number }> {
    const state = await this.read();
    const revision = this.#revision;
    return { change: await decide(state), revision };
  }

  async #step<T>(decide: Decide<T>): Promise<T> {
    const { change, revision } = await this.#decide(decide);
    const { records, result } = change;
    if (records.length === 0) return result;
    // Another registry may have written during the decision.
    const state = await this.read();
    if (revision !== this.#revision) return this.#step(decide);
    const { log, createTopic } = this.#options;
    try {
      if (log.topicId === undefined) await createTopic();
      await log.append([...state.keepingHighestIds(records), ...records]);
    } catch (error) {
      throw tooLarge(error) ?? new RegistryError(50001, `Write to ${SCHEMAS_TOPIC} failed: ${messageOf(error)}`);
    }
    await this.read();
    return result;
  }

  get #position(): LogEnd {
    return { offset: this.#next, leaderEpoch: this.#leaderEpoch };
  }

  /** Whether the state is known to have all committed records, without a request. */
  isCurrent(): boolean {
    const { log } = this.#options;
    return log.topicId === this.#topicId && (log.topicId === undefined || log.endsAt(this.#position) === true);
  }

  async #catchUp(): Promise<RegistryState> {
    const { log, logger } = this.#options;
    if (log.topicId !== this.#topicId) {
      this.#topicId = log.topicId;
      this.#startAgain();
    }
    if (this.isCurrent()) return this.#state;
    try {
      const end = await log.end();
      if (await this.#hasLost(end)) {
        logger.warn(
          `reading ${SCHEMAS_TOPIC} again, because it has lost records, or compaction has removed the last one read`,
          { before: this.#next },
        );
        this.#startAgain();
      }
      this.#leaderEpoch = end.leaderEpoch;
      await this.#replayAll(log.read(this.#next, end.offset));
      this.#next = Math.max(this.#next, end.offset);
    } catch (error) {
      throw new RegistryError(50001, `${SCHEMAS_TOPIC} cannot be read: ${messageOf(error)}`);
    }
    return this.#state;
  }

  /** An unclean election can replace records by others with the same offsets. */
  async #hasLost({ offset, leaderEpoch }: LogEnd): Promise<boolean> {
    if (offset < this.#next) return true;
    const last = this.#lastReplayed;
    if (last === undefined || leaderEpoch === this.#leaderEpoch) return false;
    // A record of a later epoch came from a leader that has not confirmed the records before it.
    return last.leaderEpoch > this.#leaderEpoch || !(await this.#options.log.has(last));
  }

  #startAgain(): void {
    const { highestIds } = this.#options;
    const ofTopic = highestIds.get(this.#topicId) ?? new Map<string, number>();
    highestIds.set(this.#topicId, ofTopic);
    this.#lastReplayed = undefined;
    this.#state = new RegistryState(ofTopic);
    this.#next = 0;
    this.#revision++;
  }

  async #replayAll(pieces: AsyncIterable<readonly ConsumedRecord[]>): Promise<void> {
    let bytes = 0;
    for await (const records of pieces) {
      for (const { offset, leaderEpoch, key, value, timestampMs } of records) {
        this.#lastReplayed = { offset, leaderEpoch };
        this.#next = offset + 1;
        if (key === null) continue;
        this.#replay(key, value, offset, timestampMs);
        bytes += key.length + (value?.length ?? 0);
        if (bytes < SLICE_BYTES) continue;
        bytes = 0;
        await nextTurn(this.#options.clock);
      }
    }
  }

  /** A record that cannot be read is skipped and logged, as in Confluent's registry. */
  #replay(key: Buffer, value: Buffer | null, offset: number, timestampMs: number): void {
    this.#revision++;
    try {
      const record = registryRecordSerializer.fromRecord(key, value, NO_PRODUCER);
      if (record !== undefined) this.#state.replay(record, timestampMs);
    } catch (error) {
      this.#options.logger.warn(`the record of ${SCHEMAS_TOPIC} at offset ${offset} cannot be read`, { error });
    }
  }
}

const NO_PRODUCER = { producerId: -1, producerEpoch: -1, isControl: false };

const TOO_LARGE: readonly number[] = [ErrorCode.MESSAGE_TOO_LARGE, ErrorCode.RECORD_LIST_TOO_LARGE];

function tooLarge(error: unknown): RegistryError | undefined {
  return isKafkaError(error) && TOO_LARGE.includes(error.code)
    ? new RegistryError(42209, 'Register operation failed because schema is too large')
    : undefined;
}
