import { join } from 'node:path';
import { asError, assert, Backoff, randomUuid, within, ZERO_UUID } from '../../base/index.ts';
import { BrokerConfig } from '../../config/index.ts';
import { NotCoordinatorError } from '../../coordinator/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { CANDIDATE_FOLDER } from '../candidate-folder.ts';
import type { Quorum } from '../cluster.ts';
import type { ControllerApi, ControllerApis } from '../controller/index.ts';
import { MetadataLogError } from '../metadata-log-error.ts';
import { STATIC_VOTERS } from '../quorum-voters.ts';
import type { Election, ServedController, ServedLog } from '../served-controller.ts';
import { untilBrokersKnow } from '../until-brokers-know.ts';
import { ElectionTimer } from './election-timer.ts';
import { fillStore, obstacleToFilling } from './fill-store.ts';
import { HeadWriter } from './head-writer.ts';
import { appendsBetween, encodeValue, epochKey, NO_LEADER_ID, type Head } from './head.ts';
import { Leadership } from './leadership.ts';
import { hasMetadata, LogCopy, type Position } from './log-copy.ts';
import { STALLED_MS } from './log-writer.ts';
import type { CandidateOptions } from './options.ts';
import { OtherVoter, type Description } from './other-voter.ts';
import { standbyLog, type KnownLeader } from './standby-log.ts';
import { StoreReader, unusable, type StoredHead, type StoreProblem } from './store-reader.ts';

/** The pause between two looks of a standby at the store. */
const PAUSE_MS = 500;
/** The first pause after a failed look. The store often changes its leader together with the controllers. */
const RETRY_MS = 50;
/** Nodes that start together, and elections, cause problems that last less long. */
const LOG_AFTER_MS = 3_000;
/** Nodes whose lists of voters exclude each other must not take over from each other all the time. */
const FORMER_VOTER_PAUSE_MS = 300_000;
/** A voter that has responded within this time is only busy. */
const BUSY_MS = 15_000;
/** A node that stops waits this long for its own controller to write again. */
const STRANDED_MS = 20_000;
/** A node that has missed an epoch waits this long for voters that are down, before it takes its folder for an ordinary old one. */
const WITNESS_WAIT_MS = 30_000;

const IF_OLDER =
  'is older than the metadata that %s has seen, or was restored from a backup: correct ottla.controller.store, or run ' +
  '`ottla controller rebuild` (docs/operating/recovery.md)';

/**
 * One of the controllers that share a store. It copies the store's log, and takes over when the leader has ended. Each write
 * compares the store's head, so a former leader can write nothing, whatever the clocks say.
 */
export class Candidate implements ServedController {
  readonly publisher: LogCopy;
  readonly election: Election;
  readonly #options: CandidateOptions;
  readonly #copy: LogCopy;
  readonly #reader: StoreReader;
  readonly #others: readonly OtherVoter[];
  readonly #timer: ElectionTimer;
  #leadership: Leadership | undefined;
  /** The last epoch that this process has led or tried to. */
  #ownEpochId: string | undefined;
  /** The heads with this node as the leader that it has read since its start. Undefined once it has seen another leader, or has led. */
  #headsWithOwnId: Set<string> | undefined = new Set();
  #problem: { readonly reason: string; readonly sinceMs: number; logged: string | undefined } | undefined;
  /** The last takeover from a leader that is not among this node's voters, on the monotonic clock. */
  #replacedFormerVoterAt = -Infinity;
  /** The end of the wait for a voter that has seen the store's epoch. Undefined once this node has followed the store. */
  #witnessDeadlineMs: number | undefined;
  #wake = (): void => {};
  #isClosed = false;

  /** Throws FileError, and the errors of MetadataStore. */
  constructor(options: CandidateOptions) {
    const { store, clock, voters, nodeId } = options;
    this.#options = options;
    this.publisher = this.#copy = new LogCopy(options);
    this.#reader = new StoreReader(store, clock);
    this.#others = voters.filter(({ id }) => id !== nodeId).map((voter) => new OtherVoter(voter, options));
    this.#timer = new ElectionTimer(clock, (id) => this.#others.find((other) => other.id === id));
    this.#witnessDeadlineMs = clock.elapsed() + WITNESS_WAIT_MS;
    this.election = { voters, activeId: () => this.#known().leader?.id };
  }

  start(): void {
    const watching = this.#others.map((other) =>
      other.watch(
        () => this.#copy.endOffset,
        () => this.#changed(other),
      ),
    );
    Promise.all([this.#run(), ...watching]).catch((error: unknown) => {
      if (!this.#isClosed) this.#options.onFailed(asError(error));
    });
  }

  get isActive(): boolean {
    return this.#leadership?.isActive === true;
  }

  /** Why this node could not commit metadata now; undefined if it writes to the store or follows it. */
  get problem(): string | undefined {
    if (this.#leadership === undefined) return this.#problem?.reason;
    const silentMs = this.#stalledMs;
    return silentMs < STALLED_MS
      ? undefined
      : `${this.#options.store.name} has taken no write for ${Math.floor(silentMs / 1_000)} s`;
  }

  /** Whether this node cannot lead although the other voters have ended, or leads without its store. */
  get isStranded(): boolean {
    if (this.#stalledMs >= STRANDED_MS) return true;
    return this.#others.length > 0 && this.#others.every(({ state }) => state === 'gone') && this.problem !== undefined;
  }

  /** Whether the node's broker may open the folder: it has the cluster's id, and its log will not be needed to fill the store. */
  get isFolderSettled(): boolean {
    const { position, wasOnlyController } = this.#copy;
    return !wasOnlyController && position.clusterId !== '' && hasMetadata(position);
  }

  /** Whether the cluster moves into the store, and a voter still runs without it. That may be the active controller. */
  get isMovingIn(): boolean {
    return this.#others.some(({ state }) => state === 'without store');
  }

  get knowsController(): boolean {
    return this.election.activeId() !== undefined || this.isMovingIn;
  }

  describe(): Description {
    const isLeader = this.#leadership !== undefined;
    return { errorCode: ErrorCode.NONE, nodeId: this.#options.nodeId, ...this.#copy.position, isLeader };
  }

  /** Rejects with NotCoordinatorError unless this node leads until the outcome is committed. */
  async request<Api extends ControllerApi>(
    api: Api,
    request: ControllerApis[Api]['request'],
  ): Promise<ControllerApis[Api]['response']> {
    if (this.#leadership === undefined) throw new NotCoordinatorError('this node is not the active controller');
    return await this.#leadership.request(api, request);
  }

  serveLog(): ServedLog {
    const { voters, nodeId } = this.#options;
    const address = voters.find(({ id }) => id === nodeId);
    const logFor = (epoch = 0): ServedLog => {
      const leadership = this.#leadership;
      // A broker with a later epoch follows another leader. Its longer copy is no sign of lost metadata.
      if (leadership?.isActive === true && epoch <= leadership.epoch) return leadership.server;
      return standbyLog(this.#copy.position.clusterId, this.#known());
    };
    return {
      fetch: (request, version) =>
        logFor(request.topics[0]?.partitions[0]?.currentLeaderEpoch).fetch(request, version, address),
      fetchSnapshot: (request, version) =>
        logFor(request.topics[0]?.partitions[0]?.currentLeaderEpoch).fetchSnapshot(request, version, address),
    };
  }

  quorum(): Quorum {
    const leadership = this.#leadership;
    assert(leadership !== undefined, 'only the leader describes the quorum');
    const { nodeId, voters } = this.#options;
    return {
      ...STATIC_VOTERS,
      warning: this.problem ?? this.#options.storeWarning(),
      leaderId: nodeId,
      leaderEpoch: leadership.epoch,
      highWatermark: this.#copy.endOffset,
      logEndOffset: leadership.endOffset,
      standbys: this.#others.map(({ id, last, answeredAt, lastCaughtUpMs }) => ({
        id,
        directoryId: ZERO_UUID,
        logEndOffset: last?.endOffset ?? -1,
        lastFetchMs: answeredAt?.nowMs ?? -1,
        lastCaughtUpMs,
      })),
      // As in Apache Kafka, the broker of a voter is not listed a second time.
      observers: leadership.server.observers.filter(({ id }) => !voters.some((voter) => voter.id === id)),
    };
  }

  async untilBrokersKnow(): Promise<void> {
    const leadership = this.#leadership;
    if (leadership === undefined) return;
    const progress = () => ({
      isActive: leadership.isActive,
      image: this.#copy.image,
      committedOffset: this.#copy.endOffset,
      observers: leadership.server.observers,
    });
    await untilBrokersKnow(progress, { ...this.#options, config: BrokerConfig.from(this.#options.properties).config });
  }

  /** Lets another candidate take over. */
  async close(): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#wake();
    for (const other of this.#others) other.close();
    await this.#leadership?.resign();
    this.#copy.close();
  }

  /** The time since the last write while this node leads. */
  get #stalledMs(): number {
    return this.#leadership === undefined ? 0 : this.#options.clock.elapsed() - this.#leadership.wroteAtMs;
  }

  /** Busy voters stall their own etcd, and no other node could lead meanwhile. So the leader stays while it hears from most voters. */
  get #holdsOn(): boolean {
    const { store, clock, voters } = this.#options;
    const sinceMs = clock.elapsed() - BUSY_MS;
    const running = this.#others.filter(
      ({ state, answeredAt }) => state !== 'gone' && answeredAt !== undefined && answeredAt.elapsedMs >= sinceMs,
    );
    return store.needsVoters === true && this.#leadership !== undefined && 1 + running.length > voters.length / 2;
  }

  #changed({ current }: OtherVoter): void {
    const { clusterId, epoch } = this.#copy.position;
    // A leader that is cut off from the store learns in this way that it was replaced.
    if (current?.clusterId === clusterId && current.epoch > epoch) this.#leadership?.close();
    this.#timer.voterChanged();
    this.#wake();
  }

  #known(): KnownLeader {
    const { voters, nodeId } = this.#options;
    const { clusterId, epoch } = this.#copy.position;
    const withId = (leaderId: number | undefined) => voters.find(({ id }) => id === leaderId);
    if (this.isActive) return { epoch, leader: withId(nodeId) };
    // The responses of the voters also count, because this node may be the only one that cannot reach the store.
    const claims = this.#others.flatMap(({ current }) =>
      current?.isLeader === true && current.clusterId === clusterId ? [{ ...current, leaderId: current.nodeId }] : [],
    );
    const [newest] = [...claims, this.#timer.writing ?? []]
      .flat()
      .filter((claim) => claim.epoch >= epoch && claim.leaderId !== nodeId)
      .sort((one, other) => other.epoch - one.epoch);
    return { epoch: newest?.epoch ?? epoch, leader: withId(newest?.leaderId) };
  }

  async #run(): Promise<void> {
    const retries = new Backoff(RETRY_MS, PAUSE_MS);
    while (!this.#isClosed) {
      const woken = new Promise<void>((wake) => (this.#wake = wake));
      const problem = await this.#look();
      this.#report(problem?.reason);
      if (problem === undefined) retries.reset();
      await within(this.#options.clock, problem === undefined ? PAUSE_MS : retries.nextMs(), woken, undefined);
    }
  }

  /** Follows the store once. If the leader has ended, takes over, and resolves when this node no longer leads. */
  async #look(): Promise<StoreProblem | undefined> {
    // Taken before the head is read, which must therefore contain them.
    const seenByOthers = this.#others.map(({ name, state, last, problem }) => ({ name, state, last, problem }));
    const found = await this.#reader.head();
    if (this.#isClosed) return undefined;
    const problem = found.kind === 'head' ? await this.#follow(found.head) : undefined;
    this.#timer.looked(found.kind === 'head' && problem === undefined ? found.head : undefined);
    if (found.kind === 'empty') return this.#fill();
    if (found.kind !== 'head') return found;
    if (problem !== undefined || this.#isClosed) return problem;
    const { head } = found;
    this.#refuseSecondProcess(head);
    const isOwn = head.leaderId === this.#options.nodeId && head.epochId === this.#ownEpochId;
    const replacesFormerVoter = this.#replacesFormerVoter(head);
    const isDue = isOwn || replacesFormerVoter || this.#timer.isDue;
    if (!isDue || seenByOthers.some(({ state }) => state === 'not asked')) return undefined;
    // This node may have been wiped, or may have been down since the backup from which the store was restored.
    for (const { name, last } of seenByOthers) {
      const older = last?.clusterId === head.clusterId ? await this.#refuseOlder(head, last, name) : undefined;
      if (older !== undefined) return older;
    }
    // A restored store looks whole to a node that has missed the same changes. Half of the voters must have missed them too.
    const absent = seenByOthers.filter(({ state }) => state !== 'answers');
    if (!this.#timer.hasWatchedLeader && absent.length > this.#options.voters.length / 2)
      return unusable(
        `half of the voters must confirm that ${this.#options.store.name} has their metadata, and this node waits for ` +
          absent.map(({ name, problem: reason }) => `${name}: ${reason}`).join('; '),
      );
    if (replacesFormerVoter) this.#replacedFormerVoterAt = this.#options.clock.elapsed();
    return this.#takeOver(found);
  }

  /** A copy of the leader's folder must not take the cluster from it. A killed process can have left one late write, but not two. */
  #refuseSecondProcess({ leaderId, epochId, writes }: Head): void {
    const { nodeId, store, folder } = this.#options;
    if (leaderId !== nodeId || this.#ownEpochId !== undefined) this.#headsWithOwnId = undefined;
    if ((this.#headsWithOwnId?.add(`${epochId} ${writes}`).size ?? 0) <= 2) return;
    throw new MetadataLogError(
      `another process with node.id ${nodeId} is the active controller in ${store.name}: stop that one, or, if ${folder} is a ` +
        'copy, give it another prefix in ottla.controller.store',
    );
  }

  /** While the list of voters changes, this node's broker has no address for a leader that is no longer in it. */
  #replacesFormerVoter({ leaderId }: Head): boolean {
    const { voters, clock } = this.#options;
    const isFormer = leaderId !== NO_LEADER_ID && !voters.some(({ id }) => id === leaderId);
    return isFormer && clock.elapsed() - this.#replacedFormerVoterAt >= FORMER_VOTER_PAUSE_MS;
  }

  async #follow(head: Head): Promise<StoreProblem | undefined> {
    const { store, folder } = this.#options;
    const copy = this.#copy;
    const own = copy.position;
    if (own.clusterId !== '' && own.clusterId !== head.clusterId)
      return unusable(
        `${store.name} has the metadata of the cluster ${head.clusterId}, but this node belongs to the cluster ${own.clusterId}: ` +
          `give each cluster a prefix of its own in ottla.controller.store, or use another folder than ${folder}`,
      );
    // The log of an only controller must end where the store began, or it has changes that the store lacks.
    const seen = copy.wasOnlyController ? { ...own, endOffset: own.folderEndOffset } : own;
    const older = await this.#refuseOlder(head, seen, 'this node');
    const problem = older ?? this.#refuseNewer(head);
    if (problem !== undefined || this.#isClosed) return problem;
    this.#witnessDeadlineMs = undefined;
    await copy.accept(head);
    return this.#isClosed ? undefined : this.#reader.copy(head, copy, () => this.#isClosed);
  }

  /** A leader notes its epoch in its folder before its second write. If no folder has it, the folders were restored without the store. */
  #refuseNewer({ clusterId, epoch, writes }: Head): StoreProblem | undefined {
    const { clock, store, folder } = this.#options;
    const own = this.#copy.position.epoch;
    if (this.#witnessDeadlineMs === undefined || own === 0 || own === epoch || writes === 0) return undefined;
    if (this.#others.some(({ last }) => last?.clusterId === clusterId && last.epoch >= epoch)) return undefined;
    const absent = this.#others.find(({ last }) => last === undefined);
    if (absent === undefined)
      return unusable(
        `${store.name} is newer than the folders of all voters. To go back to a backup, follow "Backup and restore" in ` +
          `docs/operating/operations.md. To keep the metadata of the store, remove ${join(folder, CANDIDATE_FOLDER)} and restart this node`,
      );
    if (clock.elapsed() >= this.#witnessDeadlineMs) return undefined;
    return unusable(
      `${store.name} is newer than the folders of the running voters, as after a restore of a backup: this node waits up to ` +
        `${WITNESS_WAIT_MS / 1_000} s for ${absent.name}`,
    );
  }

  async #refuseOlder(head: Head, seen: Position, who: string): Promise<StoreProblem | undefined> {
    const contains = await this.#reader.contains(head, seen);
    if (contains === false) return unusable(`${this.#options.store.name} ${IF_OLDER.replace('%s', who)}`);
    return contains === true ? undefined : contains;
  }

  async #fill(): Promise<StoreProblem | undefined> {
    const known = [this.#copy.position, ...this.#others.map(({ last }) => last)].find((seen) => seen?.clusterId);
    const problem =
      obstacleToFilling(this.#options, this.#copy, this.#others) ??
      (await fillStore(this.#options, this.#copy, known?.clusterId, () => this.#isClosed));
    if (problem !== undefined) return unusable(problem);
    this.#wake();
    return undefined;
  }

  async #takeOver({ head: before, version }: StoredHead): Promise<StoreProblem | undefined> {
    const { store, clock, random, logger, nodeId: leaderId } = this.#options;
    const head = { ...before, epoch: before.epoch + 1, epochId: randomUuid(random), leaderId, writes: 0 };
    const start = encodeValue({ startOffset: before.endOffset, previousEpochId: before.epochId });
    const writer = new HeadWriter(store, clock, version, () => this.#holdsOn);
    this.#ownEpochId = head.epochId;
    const puts = [{ key: epochKey(head.epoch), value: start }];
    // The last leader may have written the first pieces of an append.
    const problem = await writer.write(
      { head, puts, deletions: [appendsBetween(before.endOffset)] },
      () => this.#isClosed,
    );
    if (this.#isClosed) return undefined;
    if (problem !== undefined) return unusable(problem);
    this.#report(undefined);
    await this.#copy.accept(head);
    if (this.#isClosed) return undefined;
    this.#timer.looked(head);
    const leadership = (this.#leadership = new Leadership(this.#options, this.#copy, writer, head));
    const reason = await leadership.run(() => this.#silences());
    this.#leadership = undefined;
    this.#timer.deposed(leadership.wroteAtMs);
    if (!this.#isClosed)
      logger.warn(`node ${leaderId} is no longer the active controller: ${reason}`, { epoch: head.epoch });
    this.#wake();
    return undefined;
  }

  /** For each voter that has stopped to answer: the time since its last response, ms. */
  #silences(): ReadonlyMap<number, number> {
    const nowMs = this.#options.clock.elapsed();
    const silent = this.#others.filter(({ state }) => state === 'silent' || state === 'refuses' || state === 'gone');
    return new Map(silent.map(({ id, answeredAt }) => [id, nowMs - (answeredAt?.elapsedMs ?? nowMs)]));
  }

  /** Logs a problem that lasts, once for each text. */
  #report(reason: string | undefined): void {
    const { clock, logger, store } = this.#options;
    const before = this.#problem;
    if (this.#isClosed) return;
    if (reason === undefined) {
      if (before?.logged !== undefined) logger.info(`this node follows ${store.name}`);
      this.#problem = undefined;
      return;
    }
    this.#problem = { sinceMs: clock.elapsed(), logged: undefined, ...before, reason };
    if (clock.elapsed() - this.#problem.sinceMs < LOG_AFTER_MS || reason === before?.logged) return;
    this.#problem.logged = reason;
    logger.warn(`this node cannot become the active controller: ${reason}`);
  }
}
