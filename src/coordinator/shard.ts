import {
  asError,
  assert,
  atOnce,
  forEachInSlices,
  inSlices,
  type Clock,
  type Logger,
  type Timer,
  type Work,
} from '../base/index.ts';
import type { Log } from './log.ts';
import type { Input, AnyMachine, Moment, Outcome, DeepReadonly, RequestId } from './machine.ts';
import {
  CommitTimeoutError,
  CoordinatorLoadInProgressError,
  NotCoordinatorError,
  PreconditionError,
} from './shard-errors.ts';
import { UncommittedKeys } from './uncommitted-keys.ts';

/**
 * Checks state outside of the machine that earlier inputs can change, such as the producers of the log. The shard calls it when
 * those have appended their records. Returns an error code, or 0.
 */
export type Precondition = () => number;

export interface ShardOptions<Hard, Soft, Request, Reply, Rec, Event = never> {
  readonly machine: AnyMachine<Hard, Soft, Request, Reply, Rec, Event>;
  readonly log: Log<Rec>;
  readonly clock: Clock;
  /** Measures how long an input is queued, if a test can advance `clock`. */
  readonly queueClock?: Clock | undefined;
  readonly logger: Logger;
  /** The topic and partition, for log messages. */
  readonly name: string;
  /**
   * Called once if the shard fails (an append failed, or the log's end offset is not the expected one). All pending
   * requests have been rejected with NOT_COORDINATOR. The owner must reload the shard from the log. Not called by
   * `close`.
   */
  readonly onFailed: (cause: Error) => void;
  /** Called with each event of the machine. */
  readonly onEvent?: ((event: Event) => void) | undefined;
  /** Returns the maximum time for which a reply waits until the records before it are committed, ms; Infinity by default. */
  readonly commitTimeoutMs?: () => number;
}

interface Waiting<Reply> {
  /** See `ReadDependencies.readBy`. */
  readonly reads: readonly string[] | undefined;
  readonly resolve: (reply: Reply) => void;
  readonly reject: (error: Error) => void;
}

interface HeldReply<Reply> {
  /** The reply is sent when all records below this offset are committed. */
  readonly afterOffset: number;
  /** Start of the wait on the monotonic clock. */
  readonly sinceMs: number;
  readonly requestId: RequestId;
  readonly reply: Reply;
}

interface QueuedInput<Request> {
  readonly input: Input<Request>;
  /** The time of arrival, so that a session does not expire while its heartbeat waits. */
  readonly moment?: Moment | undefined;
  /** That time on `queueClock`. */
  readonly queuedAt?: number | undefined;
  readonly precondition?: Precondition | undefined;
}

type State = 'loading' | 'active' | 'closed';

/**
 * Runs a machine on a log. It handles one input at a time, replays and appends the resulting records, and replies when
 * they are committed. The state in memory includes uncommitted records, so the reply to a read waits too, unless the
 * machine's `reads` show that it does not depend on them.
 */
export class Shard<Hard, Soft, Request, Reply, Rec, Event = never> {
  readonly #machine: AnyMachine<Hard, Soft, Request, Reply, Rec, Event>;
  readonly #log: Log<Rec>;
  readonly #clock: Clock;
  readonly #queueClock: Clock;
  readonly #logger: Logger;
  readonly #name: string;
  readonly #onFailed: (cause: Error) => void;
  readonly #onEvent: ((event: Event) => void) | undefined;
  readonly #commitTimeoutMs: () => number;
  readonly #hard: Hard;
  #soft: Soft | undefined;
  #state: State = 'loading';
  #end = 0;
  #committed = 0;
  readonly #uncommitted = new UncommittedKeys();
  #nextRequestId: RequestId = 1;
  readonly #inputs: QueuedInput<Request>[] = [];
  readonly #urgentInputs: QueuedInput<Request>[] = [];
  #isWorking = false;
  #slices: Promise<void> | undefined;
  /** Whether other inputs wait until the rest of a long input is handled. */
  #mustFinishInput = false;
  readonly #waiting = new Map<RequestId, Waiting<Reply>>();
  /** Replies that wait for a commit, oldest first. The first `#released` have been sent. */
  #held: HeldReply<Reply>[] = [];
  #released = 0;
  /** Set while replies may wait for a commit. */
  #commitTimer: Timer | undefined;
  #timer: Timer | undefined;
  #wakeAt: number | undefined;
  #unfollow: () => void = () => {};

  constructor(options: ShardOptions<Hard, Soft, Request, Reply, Rec, Event>) {
    this.#machine = options.machine;
    this.#log = options.log;
    this.#clock = options.clock;
    this.#queueClock = options.queueClock ?? options.clock;
    this.#logger = options.logger;
    this.#name = options.name;
    this.#onFailed = options.onFailed;
    this.#onEvent = options.onEvent;
    this.#commitTimeoutMs = options.commitTimeoutMs ?? (() => Infinity);
    this.#hard = options.machine.hard();
  }

  /** Creates a shard and loads it. Rejects if reading or replaying the log fails. */
  static async load<Hard, Soft, Request, Reply, Rec, Event = never>(
    options: ShardOptions<Hard, Soft, Request, Reply, Rec, Event>,
  ): Promise<Shard<Hard, Soft, Request, Reply, Rec, Event>> {
    const shard = new Shard(options);
    await shard.load();
    return shard;
  }

  /**
   * Reads the log in slices, and activates the shard. A new leader's log may end after the
   * high watermark: uncommitted records are replayed too, and replies wait until they are committed. Rejects if reading
   * or replaying fails, or with NotCoordinatorError if the shard is closed meanwhile.
   */
  async load(): Promise<void> {
    assert(this.#state === 'loading' && this.#soft === undefined, 'a shard is loaded once');
    try {
      this.#committed = this.#log.committedOffset();
      await this.#replayLog();
      this.#checkNotClosed();
    } catch (cause) {
      this.#state = 'closed';
      throw cause;
    }
    this.#end = this.#log.endOffset();
    this.#committed = this.#log.committedOffset();
    this.#uncommitted.commit(this.#committed);
    this.#unfollow = this.#log.onCommitted((committedOffset) => this.#commit(committedOffset));
    this.#soft = this.#machine.soft(this.#reading(), this.#moment());
    this.#state = 'active';
    this.#step({ kind: 'tick' });
  }

  #replayLog(): Promise<void> | undefined {
    let next = 0;
    return forEachInSlices(this.#clock, this.#log.read(), (entry) => {
      if ('then' in entry) return entry.then(() => this.#checkNotClosed());
      this.#checkNotClosed();
      assert(entry.at.offset >= next, 'offsets rise while loading');
      next = entry.at.offset + 1;
      return this.#replay(entry.record, entry.at.offset);
    });
  }

  get isActive(): boolean {
    return this.#state === 'active';
  }

  /** Whether all records are committed, so that a reply to a read is sent at once. */
  get isCommitted(): boolean {
    return this.#committed >= this.#end;
  }

  /** Resolves when the inputs that are running in slices have appended their records. */
  async idle(): Promise<void> {
    await this.#slices;
  }

  /** The state that results from the log, including uncommitted records. */
  get hard(): DeepReadonly<Hard> {
    return this.#reading();
  }

  /**
   * Resolves to the machine's reply when the records that it depends on are committed.
   * Rejects with CoordinatorLoadInProgressError, NotCoordinatorError, CommitTimeoutError or PreconditionError.
   */
  request(request: Request, precondition?: Precondition): Promise<Reply> {
    if (this.#state === 'loading')
      return Promise.reject(new CoordinatorLoadInProgressError(`${this.#name} is loading`));
    if (this.#state === 'closed') return Promise.reject(this.#notCoordinator());
    const preparing = this.#machine.prepare?.(request);
    if (preparing !== undefined) return preparing.then(() => this.request(request, precondition));
    const requestId = this.#nextRequestId++;
    return new Promise((resolve, reject) => {
      this.#waiting.set(requestId, { resolve, reject, reads: this.#machine.reads?.readBy(request) });
      this.#step({ kind: 'request', requestId, request }, precondition);
    });
  }

  /** Closes the shard, and rejects all pending requests with NOT_COORDINATOR. */
  close(): void {
    this.#stop(this.#notCoordinator());
  }

  #reading(): DeepReadonly<Hard> {
    return this.#hard as DeepReadonly<Hard>;
  }

  #moment(): Moment {
    return { now: this.#clock.now(), elapsed: this.#clock.elapsed() };
  }

  #step(input: Input<Request>, precondition?: Precondition): void {
    const queue = this.#machine.isUrgent?.(input) === true ? this.#urgentInputs : this.#inputs;
    queue.push({ input, moment: this.#moment(), queuedAt: this.#queueClock.elapsed(), precondition });
    this.#work();
  }

  /** Handles one input at a time. Inputs that arrive meanwhile, for example from a listener of the log, are queued. */
  #work(): void {
    if (this.#isWorking) return;
    this.#isWorking = true;
    if ('handling' in this.#machine) this.#slices = inSlices(this.#clock, this.#working());
    else atOnce(this.#working());
  }

  *#working(): Work {
    try {
      while (!this.#mustFinishInput && this.isActive) {
        const next = this.#urgentInputs.shift() ?? this.#inputs.shift();
        if (next === undefined) break;
        for (const taking = this.#taking(next); this.isActive && taking.next().done !== true;) yield;
        if (this.#urgentInputs.length + this.#inputs.length > 0) yield;
      }
    } catch (cause) {
      // The state in memory may be inconsistent now, or ahead of the log.
      this.#fail(cause);
    }
    this.#isWorking = false;
  }

  *#taking({ input, moment = this.#moment(), queuedAt, precondition }: QueuedInput<Request>): Work {
    const errorCode = precondition?.() ?? 0;
    if (errorCode !== 0 && input.kind === 'request')
      return this.#reject(input.requestId, new PreconditionError(errorCode));
    const [machine, hard, soft] = [this.#machine, this.#reading(), this.#soft as Soft];
    const { now, elapsed } = moment;
    const queuedMs = queuedAt === undefined ? 0 : this.#queueClock.elapsed() - queuedAt;
    const outcome =
      'handling' in machine
        ? yield* machine.handling(hard, soft, input, { now, elapsed, queuedMs })
        : machine.handle(hard, soft, input, moment);
    const { records = [] } = outcome;
    if (records.length > 0) {
      let offset = this.#end;
      for (const record of records) {
        if (offset > this.#end) yield;
        this.#replay(record, offset++);
        this.#log.encode?.(record);
      }
      this.#end = this.#log.append(records);
      assert(this.#end === offset, `the end offset of ${this.#name} is ${this.#end} instead of ${offset}`);
    }
    this.#publish(outcome);
  }

  #publish(outcome: Outcome<Reply, Rec, Request, Event>): void {
    const { replies = [], events = [], wakeAt, rest, restComesNext = false } = outcome;
    for (const event of events) this.#onEvent?.(event);
    const sinceMs = this.#clock.elapsed();
    for (const [requestId, reply] of replies) {
      const reads = this.#waiting.get(requestId)?.reads;
      if (reads !== undefined && !this.#uncommitted.hasAny(reads)) this.#send(requestId, reply);
      else this.#held.push({ afterOffset: this.#end, sinceMs, requestId, reply });
    }
    if (wakeAt !== undefined && wakeAt !== this.#wakeAt) {
      this.#wakeAt = wakeAt;
      this.#setTimer();
    }
    if (rest !== undefined) this.#continueLater(rest, restComesNext);
    this.#release();
    if (this.#commitTimer === undefined) this.#limitWait();
  }

  #replay(record: Rec, offset: number): void {
    const { reads } = this.#machine;
    if (reads !== undefined && offset >= this.#committed) this.#uncommitted.add(reads.changedBy(record), offset);
    this.#machine.replay(this.#hard, record, { offset });
  }

  #send(requestId: RequestId, reply: Reply): void {
    this.#waiting.get(requestId)?.resolve(reply);
    this.#waiting.delete(requestId);
  }

  #reject(requestId: RequestId, error: Error): void {
    this.#waiting.get(requestId)?.reject(error);
    this.#waiting.delete(requestId);
  }

  #continueLater(rest: Input<Request>, comesNext: boolean): void {
    this.#mustFinishInput = comesNext;
    this.#clock.endOfTurn(() => {
      if (!comesNext) return this.#step(rest);
      this.#mustFinishInput = false;
      // Not even an urgent input may come between the parts of a metadata transaction.
      this.#urgentInputs.unshift({ input: rest });
      this.#work();
    });
  }

  #commit(committedOffset: number): void {
    if (this.#state !== 'active' || committedOffset <= this.#committed) return;
    this.#committed = committedOffset;
    this.#uncommitted.commit(committedOffset);
    this.#release();
  }

  #release(): void {
    for (;;) {
      const held = this.#held[this.#released];
      if (held === undefined || held.afterOffset > this.#committed) break;
      this.#released++;
      this.#send(held.requestId, held.reply);
    }
    if (this.#released < 1024 && this.#released < this.#held.length) return;
    this.#held = this.#held.slice(this.#released);
    this.#released = 0;
  }

  /** Rejects the replies that have waited too long for a commit, and sets the timer for the next one. */
  #limitWait(): void {
    this.#commitTimer = undefined;
    if (this.#released === this.#held.length) return;
    const timeoutMs = this.#commitTimeoutMs();
    if (timeoutMs === Infinity) return;
    for (; this.#released < this.#held.length; this.#released++) {
      const { sinceMs, requestId } = this.#held[this.#released] as HeldReply<Reply>;
      const leftMs = sinceMs + timeoutMs - this.#clock.elapsed();
      if (leftMs > 0) {
        this.#commitTimer = this.#clock.after(leftMs, () => this.#limitWait());
        return;
      }
      this.#reject(requestId, new CommitTimeoutError(`${this.#name} could not commit its records in time`));
    }
  }

  /** Sets the timer for the next tick. */
  #setTimer(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    if (this.#wakeAt === undefined || this.#wakeAt === Infinity) return;
    this.#timer = this.#clock.after(this.#wakeAt - this.#clock.elapsed(), () => this.#wake());
  }

  /** Sets the timer again if it fired early: the delay exceeded the maximum of a timer, or less than 1 ms is left. */
  #wake(): void {
    this.#timer = undefined;
    if (this.#wakeAt !== undefined && this.#clock.elapsed() < this.#wakeAt) return this.#setTimer();
    this.#wakeAt = undefined;
    this.#step({ kind: 'tick' });
  }

  /** Stops the shard because its state may differ from the log. The owner reloads it from the log. */
  #fail(thrown: unknown): void {
    const cause = asError(thrown);
    this.#logger.error(`the coordinator of ${this.#name} has failed and will be reloaded`, { error: cause });
    this.#stop(new NotCoordinatorError(`${this.#name} is being reloaded: ${cause.message}`, { cause }));
    this.#onFailed(cause);
  }

  #stop(error: Error): void {
    if (this.#state === 'closed') return;
    this.#state = 'closed';
    this.#timer?.cancel();
    this.#commitTimer?.cancel();
    this.#unfollow();
    const waiting = [...this.#waiting.values()];
    this.#waiting.clear();
    this.#held = [];
    for (const { reject } of waiting) reject(error);
  }

  #checkNotClosed(): void {
    if (this.#state === 'closed') throw this.#notCoordinator();
  }

  #notCoordinator(): NotCoordinatorError {
    return new NotCoordinatorError(`this broker is not the coordinator of ${this.#name}`);
  }
}
