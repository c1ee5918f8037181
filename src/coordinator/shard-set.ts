import type { Clock, Logger } from '../base/index.ts';
import type { CompressionType } from '../wire/records/index.ts';
import type { AnyMachine } from './machine.ts';
import { PartitionedLog, type CoordinatedPartition, type RecordSerializer } from './partitioned-log.ts';
import { NotCoordinatorError } from './shard-errors.ts';
import { Shard, type Precondition } from './shard.ts';

/** Delay before a failed shard is reloaded, ms, so that a failed disk does not cause constant reloads. */
const RELOAD_MS = 1_000;

/** A coordinator: its internal topic, state machine and record format. */
export interface ShardSetOptions<Hard, Soft, Request, Reply, Rec, Event = never> {
  readonly topic: string;
  readonly machine: () => AnyMachine<Hard, Soft, Request, Reply, Rec, Event>;
  readonly serializer: RecordSerializer<Rec>;
  readonly compressionType: CompressionType;
  readonly clock: Clock;
  /** See `ShardOptions`. */
  readonly queueClock?: Clock;
  readonly logger: Logger;
  /** Maximum time for which a reply waits until other replicas commit the records before it, ms; Infinity by default. */
  readonly commitTimeoutMs?: number;
  /** Called with each event of a machine. */
  readonly onEvent?: (event: Event) => void;
  /** Called each time a shard has been loaded. */
  readonly onLoaded?: (partition: number, leader: Pick<CoordinatedPartition, 'leaderEpoch'>) => void;
}

interface Entry<Hard, Soft, Request, Reply, Rec, Event = never> {
  readonly leader: CoordinatedPartition;
  shard: Shard<Hard, Soft, Request, Reply, Rec, Event>;
  /** Resolves when loading has succeeded or failed; undefined after that. */
  loading: Promise<void> | undefined;
}

/**
 * The shards of one coordinator, by partition of its internal topic: loaded when this broker is elected leader of the
 * partition, closed when it resigns, and reloaded from the log when they fail.
 */
export class ShardSet<Hard, Soft, Request, Reply, Rec, Event = never> {
  readonly topic: string;
  readonly #options: ShardSetOptions<Hard, Soft, Request, Reply, Rec, Event>;
  readonly #shards = new Map<number, Entry<Hard, Soft, Request, Reply, Rec, Event>>();

  constructor(options: ShardSetOptions<Hard, Soft, Request, Reply, Rec, Event>) {
    this.topic = options.topic;
    this.#options = options;
  }

  elected(partition: number, leader: CoordinatedPartition): void {
    this.resigned(partition);
    const entry = { leader, shard: this.#make(partition, leader), loading: undefined };
    this.#shards.set(partition, entry);
    this.#load(partition, entry);
  }

  resigned(partition: number): void {
    this.#shards.get(partition)?.shard.close();
    this.#shards.delete(partition);
  }

  /** Partitions whose shards are loading or active on this broker. */
  get partitions(): readonly number[] {
    return [...this.#shards.keys()];
  }

  /** Resolves when the shard has been loaded, has failed or was closed. Undefined if it is not loading. */
  loading(partition: number): Promise<void> | undefined {
    return this.#shards.get(partition)?.loading;
  }

  /** Resolves when the shards are loaded and idle (`Shard.idle`). */
  async idle(): Promise<void> {
    for (const { shard, loading } of [...this.#shards.values()]) {
      await loading;
      await shard.idle();
    }
  }

  /** Whether the shard's records can be committed at the moment. */
  canCommit(partition: number): boolean {
    return this.#shards.get(partition)?.leader.hasEnoughReplicas !== false;
  }

  /**
   * Whether a request that writes no records can be answered at the moment: its reply waits until all earlier records are
   * committed.
   */
  canAnswer(partition: number): boolean {
    return this.canCommit(partition) || this.#shards.get(partition)?.shard.isCommitted !== false;
  }

  /** The shard's reply. Rejects like `Shard.request`, with errors that have Kafka's `code`. */
  request(partition: number, request: Request, precondition?: Precondition): Promise<Reply> {
    const entry = this.#shards.get(partition);
    if (entry === undefined)
      return Promise.reject(
        new NotCoordinatorError(`this broker is not the coordinator of ${this.topic}-${partition}`),
      );
    return entry.shard.request(request, precondition);
  }

  close(): void {
    for (const partition of this.partitions) this.resigned(partition);
  }

  #make(partition: number, leader: CoordinatedPartition): Shard<Hard, Soft, Request, Reply, Rec, Event> {
    const { machine, clock, queueClock, logger, onEvent, commitTimeoutMs = Infinity } = this.#options;
    return new Shard({
      machine: machine(),
      log: new PartitionedLog(leader, this.#options),
      clock,
      queueClock,
      logger,
      name: `${this.topic}-${partition}`,
      onEvent,
      // A single replica needs no timeout, because it commits records as soon as they are written to its disk.
      commitTimeoutMs: () => (leader.replicas === undefined ? Infinity : commitTimeoutMs),
      onFailed: () => this.#reloadLater(partition, leader),
    });
  }

  #reloadLater(partition: number, leader: CoordinatedPartition): void {
    this.#options.clock.after(RELOAD_MS, () => {
      const entry = this.#shards.get(partition);
      // This broker has resigned or was elected again in the meantime.
      if (entry?.leader !== leader) return;
      entry.shard = this.#make(partition, leader);
      this.#load(partition, entry);
    });
  }

  #load(partition: number, entry: Entry<Hard, Soft, Request, Reply, Rec, Event>): void {
    const { logger, onLoaded } = this.#options;
    entry.loading = entry.shard.load().then(
      () => {
        entry.loading = undefined;
        onLoaded?.(partition, entry.leader);
      },
      (error: unknown) => {
        entry.loading = undefined;
        // The shard was closed while loading; its log may have been deleted.
        if (this.#shards.get(partition) !== entry) return;
        logger.error(`${this.topic}-${partition} could not be loaded; retrying`, { error });
        this.#reloadLater(partition, entry.leader);
      },
    );
  }
}
