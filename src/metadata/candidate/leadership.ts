import { asError, within } from '../../base/index.ts';
import { BrokerConfig } from '../../config/index.ts';
import { NotCoordinatorError, Shard } from '../../coordinator/index.ts';
import { diskNameRule } from '../../storage/index.ts';
import type { ControllerRequests } from '../cluster.ts';
import {
  controllerMachine,
  type ControllerApi,
  type ControllerApis,
  type ControllerRequest,
} from '../controller/index.ts';
import { METADATA_VERSION } from '../features.ts';
import type { ControllerShard } from '../local-controller.ts';
import { LogServer } from '../log-server.ts';
import { leaderChangeRecord } from '../metadata-log.ts';
import { encodeRecord, type MetadataRecord } from '../record.ts';
import type { HeadWriter } from './head-writer.ts';
import type { Head } from './head.ts';
import type { LogCopy } from './log-copy.ts';
import { LogWriter, MIN_IDLE_MS, STALLED_MS } from './log-writer.ts';
import type { CandidateOptions } from './options.ts';

/** A node that stops waits this long for the store to take its resignation. */
const RESIGN_MS = 1_000;

/** One epoch in which this node leads: the state machine of the controller, and the server of its log. */
export class Leadership implements ControllerRequests {
  readonly epoch: number;
  readonly server: LogServer;
  readonly #options: CandidateOptions;
  readonly #copy: LogCopy;
  readonly #writer: LogWriter;
  #shard: ControllerShard | undefined;
  #stopDuties = (): void => {};
  #writing: Promise<string> | undefined;
  #isClosed = false;

  /** @param head with which `writer` has begun the epoch */
  constructor(options: CandidateOptions, copy: LogCopy, writer: HeadWriter, head: Head) {
    const { clock, logger, nodeId, store } = options;
    this.#options = options;
    this.#copy = copy;
    this.epoch = head.epoch;
    this.#writer = new LogWriter(writer, head, copy, clock);
    this.server = new LogServer({
      clock,
      logger,
      nodeId,
      clusterId: head.clusterId,
      store: copy.metadata,
      directory: store.name,
      leaderEpoch: head.epoch,
      unreadFrom: head.endOffset,
      // Another candidate would lack the same metadata.
      onLost: ({ message }) => logger.error(message),
    });
  }

  get isActive(): boolean {
    return this.#shard?.isActive === true;
  }

  get wroteAtMs(): number {
    return this.#writer.wroteAtMs;
  }

  get endOffset(): number {
    return this.#writer.endOffset;
  }

  /**
   * Leads until a write fails, and resolves to the reason. Rejects with FileError.
   * @param silentMs see BrokerSessions
   */
  async run(silentMs: () => ReadonlyMap<number, number>): Promise<string> {
    const { nodeId, voters, clock, onFailed } = this.#options;
    const { metadata } = this.#copy;
    const ids = voters.map(({ id }) => id);
    this.#writer.append([leaderChangeRecord(nodeId, ids, clock.now())], { isControl: true });
    if (metadata.publisher.isWithinTransaction)
      this.#append([{ type: 'AbortTransactionRecord', value: { reason: null } }]);
    const unfollow = metadata.onCommitted((committed) => {
      if (committed < this.endOffset) return;
      unfollow();
      this.#activate(silentMs()).catch((error: unknown) => onFailed(asError(error)));
    });
    try {
      return await (this.#writing = this.#writer.run());
    } finally {
      unfollow();
      this.close();
    }
  }

  async request<Api extends ControllerApi>(
    api: Api,
    request: ControllerApis[Api]['request'],
  ): Promise<ControllerApis[Api]['response']> {
    if (this.#shard === undefined) throw new NotCoordinatorError('the controller is not active yet');
    // The controller returns the response of the request's API, but its type is the union of all responses.
    return await this.#shard.request({ api, request } as ControllerRequest);
  }

  async resign(): Promise<void> {
    this.#writer.resign();
    const ended = this.#writing?.catch(() => undefined) ?? Promise.resolve(undefined);
    await within(this.#options.clock, RESIGN_MS, ended, undefined);
    this.close();
  }

  /** Rejects the requests that wait for a commit. Their records may have been committed. */
  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#stopDuties();
    this.#writer.close();
    this.#shard?.close();
    this.server.close();
  }

  async #activate(silentMs: ReadonlyMap<number, number>): Promise<void> {
    const { fs, folder, properties, random, clock, logger, nodeId, whileLeading, onFailed } = this.#options;
    const { metadata } = this.#copy;
    const { image } = metadata.publisher;
    const { config } = BrokerConfig.from(properties);
    const shard = await Shard.load({
      machine: controllerMachine({
        image,
        leaderEpoch: this.epoch,
        config,
        random,
        ownBrokerId: undefined,
        silentMs,
        isStalled: () => clock.elapsed() - this.wroteAtMs >= STALLED_MS,
        minIdleMs: MIN_IDLE_MS,
        diskNameRule: diskNameRule(fs, folder),
      }),
      log: {
        endOffset: () => this.endOffset,
        committedOffset: () => metadata.log.committedOffset,
        append: (records) => this.#append(records),
        read: () => [],
        onCommitted: (listener) => metadata.onCommitted(listener),
      },
      clock,
      logger,
      name: 'the controller',
      onFailed,
      onEvent: (event) => logger.info(event),
    });
    if (this.#isClosed) return shard.close();
    this.#shard = shard;
    logger.info(`node ${nodeId} is now the active controller`, { epoch: this.epoch });
    this.#stopDuties = whileLeading();
  }

  /** Returns the new end offset. */
  #append(records: readonly MetadataRecord[]): number {
    const timestampMs = this.#options.clock.now();
    const metadataVersion = this.#copy.image.features.get(METADATA_VERSION);
    this.#writer.append(
      records.map((record) => ({ timestampMs, key: null, value: encodeRecord(record, metadataVersion) })),
    );
    return this.endOffset;
  }
}
