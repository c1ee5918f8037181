import { inSlices, type Clock, type Logger, type WaitingWork } from '../../base/index.ts';
import { NodeUnavailableError, type NodeClient } from '../../adapters/network/index.ts';
import type { PartitionLog } from '../../storage/index.ts';
import { ErrorCode, errorName, type Input } from '../../wire/index.ts';
import { Fetch, type FetchRequest, type FetchResponse } from '../../wire/messages/index.ts';
import { preparingRestart, preparingTruncation } from '../current-log.ts';
import type { ResponseBuffer } from './response-buffer.ts';
import { piecesOf } from '../record-pieces.ts';
import type { RemoteTier } from '../remote-tier.ts';
import type { ReplicationThrottle } from '../replication-throttle.ts';
import type { FetchPosition, PartitionFollower } from './follower.ts';
import { LeaderSession, sessionKey, type SessionRequest } from './leader-session.ts';
import { followFromLeaderOffsets } from './leader-offsets.ts';
import { findRemoteStarts, type FoundStart } from './remote-start.ts';

/** The `replica.fetch.*` configs. */
export interface FetcherConfig {
  readonly minBytes: number;
  readonly maxWaitMs: number;
  readonly partitionMaxBytes: number;
  readonly maxBytes: number;
  readonly backoffMs: number;
  /** `replica.socket.timeout.ms` */
  readonly timeoutMs: number;
  /** `follower.fetch.last.tiered.offset.enable` */
  readonly skipsCopied?: () => boolean;
}

export interface ReplicaFetcherOptions {
  readonly nodeId: number;
  /** The epoch of this broker's registration. */
  readonly brokerEpoch: () => number;
  readonly leaderId: number;
  readonly client: NodeClient;
  /** Memory for the client's responses. */
  readonly buffer: ResponseBuffer;
  readonly config: FetcherConfig;
  readonly throttle: ReplicationThrottle;
  readonly remoteTier?: () => RemoteTier | undefined;
  /**
   * Writes the recovery points after truncations. Otherwise, new records below an old recovery point would count as synced after
   * a crash.
   */
  readonly checkpointRecovery: () => Promise<void>;
  readonly storeLogStarts: (logs: readonly PartitionLog[]) => Promise<void>;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** The first version of Fetch in which a follower sends its broker epoch (KIP-903, Apache Kafka 3.5). */
const FIRST_WITH_REPLICA_STATE = 15;

/** The longest wait of a Fetch request while log start offsets are stored, ms. The next request reports them. */
const STORING_WAIT_MS = 20;
/** Later truncations wait for the next response, so that the other partitions stay in sync on a slow disk, ms. */
const TRUNCATING_MS = 500;

/** A broker becomes a leader shortly before it opens its ports, so a new fetcher retries early and without a warning, ms. */
const FIRST_PAUSES_MS = [50, 100, 200, 400];

const NO_RECORDS = Buffer.alloc(0);

type PartitionAnswer = FetchResponse['responses'][number]['partitions'][number];

/** Errors that end when both brokers have the latest metadata. */
const TRANSIENT: ReadonlySet<number> = new Set([
  ErrorCode.UNKNOWN_LEADER_EPOCH,
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.UNKNOWN_TOPIC_ID,
]);

/** After these errors, a request that includes all partitions succeeds. */
const SESSION_ERRORS: ReadonlySet<number> = new Set([
  ErrorCode.FETCH_SESSION_ID_NOT_FOUND,
  ErrorCode.INVALID_FETCH_SESSION_EPOCH,
]);

/** Work that remains after all partitions of a response were handled. */
interface Handled {
  readonly appended: PartitionFollower[];
  readonly outOfRange: PartitionFollower[];
  /** Followers whose next records the leader has only in remote storage. */
  readonly behindLocal: PartitionFollower[];
  /** Followers that must wait for `replica.fetch.backoff.ms`, by error code. */
  readonly failed: Map<number, PartitionFollower[]>;
  /** The former log start offsets of the followers that have raised theirs. */
  readonly raised: Map<PartitionFollower, number>;
  /** Followers whose logs may have been truncated. */
  readonly truncated: PartitionFollower[];
  /** Whether the response for a follower was not used, because the follower has changed since the request. */
  isPartlyUnused: boolean;
}

/**
 * Fetches the records of partitions that one other broker leads (Kafka's ReplicaFetcherThread). One request is in progress at a
 * time. The next one is sent when the records of the previous response are written to the files, because its fetch offsets
 * acknowledge them to the leader.
 */
export class ReplicaFetcher {
  readonly #options: ReplicaFetcherOptions;
  readonly #session = new LeaderSession();
  /** Followers that do not fetch for `replica.fetch.backoff.ms`, after an error. */
  readonly #delayed = new Set<PartitionFollower>();
  /** Followers that do not fetch while the throttled rate is exceeded. */
  readonly #throttled = new Set<PartitionFollower>();
  /** The writes that followers had in progress when they were added. */
  readonly #earlierWrites: Promise<unknown>[] = [];
  #wake: () => void = () => undefined;
  /** Number of writes of log start offsets in progress. */
  #storing = 0;
  #isRunning = false;
  #isClosed = false;
  /** The version of Fetch requests to this leader; undefined before the first request, and after one without a response. */
  #version: number | undefined;
  /** Whether the last request got no response. */
  #isLeaderUnreachable = false;
  /** Empty after the first response. */
  readonly #firstPausesMs = [...FIRST_PAUSES_MS];

  constructor(options: ReplicaFetcherOptions) {
    this.#options = options;
  }

  /** Starts to fetch, or continues in a new leader epoch. */
  add(follower: PartitionFollower): void {
    this.#delayed.delete(follower);
    this.#throttled.delete(follower);
    const written = follower.written();
    if (written !== undefined) this.#earlierWrites.push(written);
    follower.onMoved = () => this.#session.moved(follower);
    this.#session.add(follower);
    this.#wake();
    if (this.#isRunning) return;
    this.#isRunning = true;
    // At the end of the turn, so that the first request includes all partitions of a metadata change.
    this.#options.clock.endOfTurn(() => void this.#run());
  }

  remove(follower: PartitionFollower): void {
    this.#delayed.delete(follower);
    this.#throttled.delete(follower);
    this.#session.remove(follower);
  }

  close(): void {
    this.#isClosed = true;
    this.#options.client.close();
    this.#wake();
  }

  async #run(): Promise<void> {
    const { config, client } = this.#options;
    while (!this.#isClosed) {
      // A request would confirm those batches, or cause their truncation while another fetcher waits for them.
      if (this.#earlierWrites.length > 0) {
        await Promise.all(this.#earlierWrites.splice(0));
        continue;
      }
      this.#holdThrottled();
      const session = this.#session.next(config.partitionMaxBytes);
      if (session === undefined) {
        await this.#pause();
        continue;
      }
      try {
        this.#version ??= await client.versionOf(Fetch, config);
        const response = await client.send(Fetch, this.#request(session, this.#version), config);
        if (!this.#isClosed) await this.#answered(response);
      } catch (error) {
        if (!(error instanceof NodeUnavailableError)) throw error;
        if (!this.#isClosed) await this.#notAnswered(error);
      }
    }
  }

  #request(session: SessionRequest, version: number): Input<typeof FetchRequest> {
    const { nodeId, brokerEpoch, config } = this.#options;
    return {
      maxWaitMs: this.#storing > 0 ? Math.min(config.maxWaitMs, STORING_WAIT_MS) : config.maxWaitMs,
      minBytes: config.minBytes,
      maxBytes: config.maxBytes,
      ...session,
      ...(version >= FIRST_WITH_REPLICA_STATE
        ? { replicaState: { replicaId: nodeId, replicaEpoch: brokerEpoch() } }
        : { replicaId: nodeId }),
    };
  }

  async #answered(response: FetchResponse): Promise<void> {
    const { logger, leaderId: leader } = this.#options;
    if (this.#isLeaderUnreachable) logger.info('a leader can be reached again', { leader });
    this.#isLeaderUnreachable = false;
    this.#firstPausesMs.length = 0;
    if (response.errorCode === ErrorCode.NONE) {
      this.#session.answered(response.sessionId);
      return this.#handle(response);
    }
    logger.debug('a leader returned an error for a Fetch request', { leader, error: errorName(response.errorCode) });
    this.#session.restart();
    if (!SESSION_ERRORS.has(response.errorCode)) await this.#pause();
  }

  async #notAnswered(error: NodeUnavailableError): Promise<void> {
    const { logger, leaderId: leader } = this.#options;
    this.#session.restart();
    this.#version = undefined;
    if (error.reason === 'no connection' && this.#firstPausesMs.length > 0)
      return this.#pause(this.#firstPausesMs.shift());
    if (!this.#isLeaderUnreachable) logger.warn('a leader cannot be reached; trying again', { leader, error });
    this.#isLeaderUnreachable = true;
    await this.#pause();
  }

  /** Waits for `replica.fetch.backoff.ms`, or until a partition is added. */
  #pause(maxMs = Infinity): Promise<void> {
    const { clock, config } = this.#options;
    return new Promise((resolve) => {
      const timer = clock.after(Math.min(config.backoffMs, maxMs), resolve);
      this.#wake = () => {
        timer.cancel();
        resolve();
      };
    });
  }

  /** Handles the partitions in slices, so that a large response does not block the event loop. */
  async #handle({ responses }: FetchResponse): Promise<void> {
    const { client, nodeId, clock, logger } = this.#options;
    const handled: Handled = {
      appended: [],
      outOfRange: [],
      behindLocal: [],
      failed: new Map(),
      raised: new Map(),
      truncated: [],
      isPartlyUnused: false,
    };
    await inSlices(clock, this.#handlePartitions(responses, handled));
    if (handled.raised.size > 0) void this.#storeLogStarts(handled.raised);
    this.#delayFailed(handled);
    for (const follower of handled.appended) await follower.written();
    try {
      if (handled.outOfRange.length > 0) {
        handled.truncated.push(...handled.outOfRange);
        const options = { client, nodeId, clock, logger, ...this.#options.config };
        const failed = await followFromLeaderOffsets(handled.outOfRange, options);
        for (const [follower, errorCode] of failed) this.#failed(follower, errorCode, handled);
        this.#delayFailed(handled);
      }
      if (handled.behindLocal.length > 0) await this.#startFromRemote(handled.behindLocal);
    } finally {
      // Only in a new session does the leader send the high watermark of an unused response again.
      if (handled.truncated.length > 0 || handled.isPartlyUnused) this.#session.restart();
      // Necessary even if the leader did not answer ListOffsets, because some logs may already be truncated.
      if (handled.truncated.length > 0) await this.#untilDurable(handled.truncated);
    }
    this.#options.buffer.release({ isIdle: handled.appended.length === 0 });
  }

  /** Replication does not wait for this, because the leader's retention also raises the offsets. */
  async #storeLogStarts(raised: Handled['raised']): Promise<void> {
    this.#storing++;
    const stored = this.#options.storeLogStarts([...raised.keys()].map(({ log }) => log));
    await Promise.all([...raised].map(([follower, from]) => follower.reportStartUntil(from, stored)));
    this.#storing--;
  }

  async #untilDurable(truncated: readonly PartitionFollower[]): Promise<void> {
    await this.#options.checkpointRecovery();
    for (const { log } of truncated) await log.settled;
    // Only the checkpoint has the start offset of a tiered log. Without it, an emptied log would report a loss after a crash.
    const tiered = truncated.map(({ log }) => log).filter(({ config }) => config.tiering !== undefined);
    if (tiered.length > 0) await this.#options.storeLogStarts(tiered);
  }

  /** The other partitions do not wait for remote storage: these followers pause until it has answered. */
  async #startFromRemote(followers: readonly PartitionFollower[]): Promise<void> {
    const { client, nodeId, logger, config, remoteTier } = this.#options;
    const tier = remoteTier?.();
    const options = {
      client,
      nodeId,
      clock: this.#options.clock,
      logger,
      timeoutMs: config.timeoutMs,
      skipsCopied: config.skipsCopied?.() === true,
    };
    const found = tier === undefined ? [] : await findRemoteStarts(followers, tier, options);
    const starts = new Map(found.map((each) => [each.follower, each]));
    for (const follower of followers) {
      if (!this.#session.has(follower)) continue;
      this.#session.remove(follower);
      this.#delayed.add(follower);
      const start = starts.get(follower);
      if (start === undefined) this.#delay([follower], ErrorCode.OFFSET_MOVED_TO_TIERED_STORAGE);
      else void this.#startAfter(start);
    }
  }

  async #startAfter({ follower, position, start, logStartOffset }: FoundStart): Promise<void> {
    const { logger } = this.#options;
    const prefix = await start.load();
    for (const step of preparingRestart(follower)) await step;
    if (this.#isClosed || !this.#delayed.has(follower)) return;
    if (prefix === undefined || !follower.isAt(position) || follower.log.config.tiering === undefined)
      return this.#delay([follower], ErrorCode.OFFSET_MOVED_TO_TIERED_STORAGE);
    const { topic, partition } = follower.log;
    logger.info('starting a follower after the records in remote storage', { topic, partition, offset: prefix.offset });
    follower.startAfter({ ...prefix, logStartOffset });
    await this.#untilDurable([follower]);
    if (this.#delayed.delete(follower)) this.#session.add(follower);
    this.#wake();
  }

  *#handlePartitions(responses: FetchResponse['responses'], handled: Handled): WaitingWork {
    const { clock } = this.#options;
    const untilMs = clock.elapsed() + TRUNCATING_MS;
    for (const { topicId, partitions } of responses) {
      for (const answer of partitions) {
        const key = sessionKey(topicId, answer.partitionIndex);
        const { epoch: leaderEpoch, endOffset } = answer.divergingEpoch;
        // The leader reports the divergence again, because a truncation starts a new session.
        if (leaderEpoch >= 0 && handled.truncated.length > 0 && clock.elapsed() >= untilMs) continue;
        if (leaderEpoch >= 0)
          yield* preparingTruncation(() => this.#session.follower(key)?.log, { leaderEpoch, endOffset });
        const current = this.#session.follower(key);
        if (current?.restartOffsetFor(answer.records ?? NO_RECORDS) !== undefined) yield* preparingRestart(current);
        // Another fetcher may have these followers now, and its request would confirm batches that are not written yet.
        if (this.#isClosed) return;
        const [follower, position] = [this.#session.follower(key), this.#session.sentPosition(key)];
        // Since the request, the follower may have been removed or truncated, or may have a new leader epoch.
        if (follower === undefined || position === undefined) continue;
        if (!follower.isAt(position)) {
          handled.isPartlyUnused = true;
          continue;
        }
        yield* this.#handlePartition(follower, position, answer, handled);
        yield;
      }
    }
  }

  *#handlePartition(
    follower: PartitionFollower,
    position: FetchPosition,
    answer: PartitionAnswer,
    handled: Handled,
  ): WaitingWork {
    const { throttle, logger, leaderId: leader } = this.#options;
    const { topic, partition } = follower.log;
    const { errorCode, divergingEpoch } = answer;
    if (errorCode !== ErrorCode.NONE) return this.#failed(follower, errorCode, handled);
    if (divergingEpoch.epoch >= 0) {
      // The high watermark and log start offset in this response are ignored, because they belong to a log that diverges from
      // this one.
      const { epoch: leaderEpoch, endOffset } = divergingEpoch;
      logger.info('truncating a log that differs from the leader', {
        topic,
        partition,
        leader,
        leaderEpoch,
        endOffset,
      });
      follower.truncateToEpochEnd({ leaderEpoch, endOffset });
      handled.truncated.push(follower);
      return;
    }
    const records = answer.records ?? NO_RECORDS;
    throttle.record(topic, partition, records.length);
    for (const { records: piece, follows } of piecesOf(records, () => follower.log.logEndOffset)) {
      if (follows !== undefined) {
        yield;
        // A roll would write the queued batches on the event loop.
        const preparation = follower.log.replicaPreparationFor(piece);
        if (preparation !== undefined) yield preparation;
        // If the follower has changed, a later request fetches the rest.
        if (this.#isClosed || !this.#session.has(follower) || !follower.isAt({ ...position, fetchOffset: follows }))
          return;
      }
      this.#append(follower, piece, answer, handled);
    }
  }

  #append(
    follower: PartitionFollower,
    records: Buffer,
    { highWatermark, logStartOffset }: PartitionAnswer,
    handled: Handled,
  ): void {
    const { logger, leaderId: leader } = this.#options;
    const { topic, partition, logStartOffset: formerStart } = follower.log;
    const appended = follower.append({ records, highWatermark, logStartOffset });
    if (follower.logStartOffset > formerStart && !handled.raised.has(follower))
      handled.raised.set(follower, formerStart);
    if (appended.errorCode === ErrorCode.NONE) {
      if (records.length > 0) handled.appended.push(follower);
      return;
    }
    logger.error('cannot append the records of a leader', { topic, partition, leader, reason: appended.message });
    // A partition whose disk failed stays offline.
    if (follower.log.isOffline) this.#session.remove(follower);
    else this.#failed(follower, appended.errorCode, handled);
  }

  #failed(follower: PartitionFollower, errorCode: number, { outOfRange, behindLocal, failed }: Handled): void {
    // The follower was removed before the leader answered ListOffsets.
    if (!this.#session.has(follower)) return;
    switch (errorCode) {
      case ErrorCode.OFFSET_OUT_OF_RANGE:
        return void outOfRange.push(follower);
      case ErrorCode.OFFSET_MOVED_TO_TIERED_STORAGE:
        return void behindLocal.push(follower);
      case ErrorCode.FENCED_LEADER_EPOCH:
        // The leader has newer metadata. The follower is added again when they arrive here.
        return this.#session.remove(follower);
      default: {
        const others = failed.get(errorCode);
        if (others === undefined) failed.set(errorCode, [follower]);
        else others.push(follower);
        // Delayed at once, and not after the whole response, because new metadata may arrive before: `add` or `remove` then ends
        // the delay.
        this.#session.remove(follower);
        this.#delayed.add(follower);
      }
    }
  }

  #delayFailed({ failed }: Handled): void {
    for (const [errorCode, followers] of failed) this.#delay(followers, errorCode);
    failed.clear();
  }

  #delay(followers: readonly PartitionFollower[], errorCode: number): void {
    const { clock, config, logger, leaderId: leader } = this.#options;
    const [first] = followers;
    const message = 'a leader returned an error for partitions; trying again later';
    const fields = { leader, error: errorName(errorCode), partitions: followers.length, first: first && nameOf(first) };
    if (TRANSIENT.has(errorCode)) logger.debug(message, fields);
    else logger.warn(message, fields);
    clock.after(config.backoffMs, () => {
      for (const follower of followers) if (this.#delayed.delete(follower)) this.#session.add(follower);
      this.#wake();
    });
  }

  /** Leaves out the throttled partitions that are behind while the rate is exceeded, and adds them again afterwards. */
  #holdThrottled(): void {
    const { throttle } = this.#options;
    if (!throttle.isActive && this.#throttled.size === 0) return;
    const { isExceeded } = throttle;
    const isHeld = ({ log, isCaughtUp }: PartitionFollower): boolean =>
      isExceeded && !isCaughtUp && throttle.isThrottled(log.topic, log.partition);
    for (const follower of this.#throttled) {
      if (isHeld(follower)) continue;
      this.#throttled.delete(follower);
      this.#session.add(follower);
    }
    if (!isExceeded) return;
    for (const follower of this.#session.followers()) {
      if (!isHeld(follower)) continue;
      this.#throttled.add(follower);
      this.#session.remove(follower);
    }
  }
}

const nameOf = ({ log: { topic, partition } }: PartitionFollower): string => `${topic}-${partition}`;
