import { join } from 'node:path';
import {
  Backoff,
  diskFileSystem,
  isFileError,
  messageOf,
  PrivateFolder,
  within,
  type Logger,
  type Random,
} from '../../base/index.ts';
import { EtcdGateway, openEtcd, type QuorumStore, type Write, type WriteResult } from '../quorum-store/index.ts';
import type { Infer, ManageEtcd } from '../../wire/index.ts';
import { EtcdCluster, type Role } from './etcd-cluster.ts';
import { checkEtcdProgram, EtcdProcess } from './etcd-process.ts';
import { ManagedEtcdError } from './managed-etcd-error.ts';
import { MemberFolder } from './member-folder.ts';
import { Membership } from './membership.ts';
import { otherVoters, type Description, type OtherVoter, type VoterOptions } from './other-voter.ts';
import { CLIENT_SOCKET, makeSocketFolder, peerSocket, touchSockets } from './sockets.ts';
import { TunnelEntrance, TunnelExit, type TunnelRequest, type TunnelResponse } from './tunnel.ts';
import { areTooFarApart, conflictWithMembers, ONE_AT_A_TIME } from './versions.ts';

const NAME = "the voters' etcd";
/** The pause between two checks of etcd or of the other voters. */
export const PAUSE_MS = { waiting: 200, running: 1_000 } as const;
/** Nodes that start together find each other within this time, and so does an election. Only a longer wait is logged. */
export const LOG_AFTER_MS = 5_000;
const RESTART_PAUSES_MS = [100, 10_000] as const;
/** After this many runs in a row that end within `STEADY_MS`, the data counts as damaged, outdated, or that of a removed member. */
const MAX_SHORT_RUNS = 3;
const STEADY_MS = 30_000;
/** The time between two attempts to get etcd's leadership, and between two searches for former voters. */
const UPKEEP_MS = 10_000;
/** etcd drops writes while its leadership moves, so they wait for that, up to this share of their time limit. */
const HANDOVER_SHARE = 0.5;
const TOUCH_MS = 3_600_000;
/** etcd hangs if it has not responded for this long. One request counts for no more than the step, because this process may have stalled. */
const HUNG_MS = 30_000;
const MAX_STEP_MS = 3_000;

export interface ManagedEtcdOptions extends VoterOptions {
  /** In a directory that this process has locked. */
  readonly folder: string;
  readonly random: Random;
  readonly logger: Logger;
}

type WithVersion = ManagedEtcdOptions & { readonly etcdVersion: string };

interface Connection {
  onClosed(then: () => void): unknown;
}

/** What the controller listener serves to the other voters. */
export interface EtcdServices {
  manage(request: Infer<typeof ManageEtcd.request>): Promise<Description>;
  tunnel(request: TunnelRequest, connection: Connection): Promise<TunnelResponse>;
}

/** Runs this voter's member of etcd as a child process, and starts it again when it ends or hangs. */
export class ManagedEtcd implements EtcdServices {
  readonly store: QuorumStore;
  readonly #options: WithVersion;
  readonly #folder: MemberFolder;
  readonly #socketFolder: string;
  readonly #gateway: EtcdGateway;
  readonly #cluster: EtcdCluster;
  readonly #others: readonly OtherVoter[];
  readonly #membership: Membership;
  readonly #entrances: TunnelEntrance[] = [];
  readonly #exits = new WeakMap<Connection, TunnelExit>();
  #process: EtcdProcess | undefined;
  #role: Role = 'absent';
  /** Why etcd has no leader, since when, and the last reason that was logged. */
  #wait: { reason: string; readonly sinceMs: number; logged?: string } | undefined;
  #handover: Promise<unknown> | undefined;
  #nextHandoverMs = 0;
  #running: Promise<void> | undefined;
  #isClosed = false;
  /** Ends the current pause. */
  #wake: () => void = () => {};

  /** Resolves before etcd runs, because that needs the controller listeners. Rejects with ManagedEtcdError or FileError. */
  static async open(options: ManagedEtcdOptions): Promise<ManagedEtcd> {
    const etcdVersion = await checkEtcdProgram();
    const folder = new MemberFolder(diskFileSystem, options.folder, options.nodeId, options.random);
    if (areTooFarApart(etcdVersion, folder.dataVersion))
      throw new ManagedEtcdError(
        `the path has etcd ${etcdVersion}, and ${folder.path} has data of etcd ${folder.dataVersion}: ${ONE_AT_A_TIME}`,
      );
    const sockets = makeSocketFolder(folder.path, options.random);
    if (sockets === undefined)
      throw new ManagedEtcdError('no folder takes the sockets of etcd: set TMPDIR to a short path');
    const addresses = [{ socketPath: join(sockets, CLIENT_SOCKET) }];
    const client = await openEtcd({
      ...options,
      name: NAME,
      addresses,
      prefix: '/ottla/',
      login: undefined,
      compactsHistory: false,
    });
    const etcd = new ManagedEtcd({ ...options, etcdVersion }, folder, sockets, client);
    try {
      await etcd.#openEntrances();
    } catch (error) {
      await etcd.close();
      throw new ManagedEtcdError(`${sockets} does not take the sockets of etcd (${messageOf(error)}): set TMPDIR`);
    }
    etcd.#running = etcd.#supervise();
    return etcd;
  }

  private constructor(options: WithVersion, folder: MemberFolder, socketFolder: string, client: QuorumStore) {
    this.#options = options;
    this.#folder = folder;
    this.#socketFolder = socketFolder;
    this.#gateway = new EtcdGateway({ socketPath: join(socketFolder, CLIENT_SOCKET) }, options.clock);
    this.#cluster = new EtcdCluster(this.#gateway);
    this.#others = otherVoters(options);
    this.#membership = new Membership({ ...options, folder, cluster: this.#cluster, others: this.#others });
    const explained = <T extends { readonly kind: string }>(result: T): T =>
      result.kind === 'unavailable' && this.#wait !== undefined ? { ...result, reason: this.#wait.reason } : result;
    this.store = {
      name: NAME,
      needsVoters: true,
      get: (key, timeoutMs) => client.get(key, timeoutMs).then(explained),
      range: (range, limit, timeoutMs) => client.range(range, limit, timeoutMs).then(explained),
      write: (write, timeoutMs) => this.#write(client, write, timeoutMs).then(explained),
      figures: async (timeoutMs) => client.figures?.(timeoutMs),
      close: () => client.close(),
    };
  }

  async manage({ action, voterId }: Infer<typeof ManageEtcd.request>): Promise<Description> {
    const describe = (): Description => this.#membership.describe(this.#hasLeader);
    if (action === 'describe') return describe();
    if (action === 'lead') {
      const isLeader = (await this.#cluster.role()) === 'leader';
      return {
        ...describe(),
        problem: isLeader ? ((await this.#cluster.handOver(voterId)) ?? '') : 'it does not lead',
      };
    }
    const outcome = action === 'admit' ? await this.#membership.admit(voterId) : 'it does not know that action';
    if (typeof outcome === 'string') return { ...describe(), problem: outcome };
    return { ...describe(), members: outcome.map((id) => ({ voterId: id })) };
  }

  tunnel(request: TunnelRequest, connection: Connection): Promise<TunnelResponse> {
    const known = this.#exits.get(connection);
    if (known !== undefined) return known.exchange(request);
    const exit = new TunnelExit(join(this.#socketFolder, peerSocket(this.#options.nodeId)), this.#options.clock);
    this.#exits.set(connection, exit);
    connection.onClosed(() => exit.close());
    return exit.exchange(request);
  }

  /** The controller listener should still be open, so that etcd can hand its leadership over. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#wake();
    this.store.close();
    this.#gateway.close();
    for (const other of this.#others) other.close();
    await this.#process?.stop();
    await this.#running;
    for (const entrance of this.#entrances) entrance.close();
    new PrivateFolder(this.#socketFolder).removeAll();
  }

  get #hasLeader(): boolean {
    return this.#role === 'leader' || this.#role === 'follower';
  }

  /** A cleaner of temporary files may remove the sockets. */
  get #hasSockets(): boolean {
    const names = ['.', ...this.#others.map(({ id }) => peerSocket(id))];
    return names.every((name) => diskFileSystem.info(join(this.#socketFolder, name)) !== undefined);
  }

  /** Resolves to the reason why this is not possible, if there is one. */
  async #renewSockets(): Promise<string | undefined> {
    for (const entrance of this.#entrances.splice(0)) entrance.close();
    try {
      new PrivateFolder(this.#socketFolder).renew();
      await this.#openEntrances();
      return undefined;
    } catch (error) {
      return `${this.#socketFolder} does not take the sockets of etcd (${messageOf(error)})`;
    }
  }

  async #openEntrances(): Promise<void> {
    for (const { id, newClient } of this.#others) {
      const entrance = new TunnelEntrance(newClient, this.#options.clock);
      this.#entrances.push(entrance);
      await entrance.listen(join(this.#socketFolder, peerSocket(id)));
    }
  }

  /**
   * Only the active controller writes, and etcd's leadership follows it. The loss of any other node then needs no election in etcd,
   * which would delay the fencing of its broker.
   */
  async #write(client: QuorumStore, write: Write, timeoutMs: number): Promise<WriteResult> {
    const { clock } = this.#options;
    const deadlineMs = clock.elapsed() + timeoutMs;
    if (this.#handover !== undefined) await within(clock, HANDOVER_SHARE * timeoutMs, this.#handover, undefined);
    const result = await client.write(write, deadlineMs - clock.elapsed());
    if (result.kind === 'written' && this.#role === 'follower' && clock.elapsed() >= this.#nextHandoverMs) {
      this.#nextHandoverMs = clock.elapsed() + UPKEEP_MS;
      this.#handover = this.#askForLeadership().finally(() => (this.#handover = undefined));
    }
    return result;
  }

  /** Resolves as soon as the leader has handed over, so that a silent voter does not hold the writes. */
  async #askForLeadership(): Promise<void> {
    if ((await this.#cluster.role()) !== 'follower') return;
    const asked = this.#others.map((other) => other.ask('lead'));
    const all = Promise.all(asked);
    await Promise.race(asked.map(async (each) => (await each).description ?? all));
  }

  async #supervise(): Promise<void> {
    const { clock, logger } = this.#options;
    const pauses = new Backoff(...RESTART_PAUSES_MS);
    let shortRuns = 0;
    while (!this.#isClosed) {
      try {
        if (shortRuns >= MAX_SHORT_RUNS && (await this.#membership.renew()) === undefined) shortRuns = 0;
        const obstacle =
          (await this.#membership.prepare()) ??
          (this.#hasSockets ? undefined : await this.#renewSockets()) ??
          (await this.#versionConflict());
        if (obstacle !== undefined) {
          this.#waitsFor(obstacle);
          await this.#pause(PAUSE_MS.waiting);
          continue;
        }
        const startedMs = clock.elapsed();
        if (shortRuns === 0 && this.#wait !== undefined)
          this.#wait = { ...this.#wait, reason: 'etcd is starting', sinceMs: startedMs };
        const cause = await this.#run();
        if (cause === undefined) return;
        const wasSteady = clock.elapsed() - startedMs >= STEADY_MS;
        shortRuns = wasSteady ? 0 : shortRuns + 1;
        if (wasSteady) pauses.reset();
        logger.warn(`the etcd of this node has ended, and is started again: ${cause}`);
        this.#wait = { reason: `the etcd of this node has ended: ${cause}`, sinceMs: clock.elapsed() };
      } catch (error) {
        if (!isFileError(error)) throw error;
        this.#waitsFor(error.message);
      }
      await this.#pause(pauses.nextMs());
    }
  }

  #versionConflict(): Promise<string | undefined> {
    const { etcdVersion, clock } = this.#options;
    return conflictWithMembers(
      etcdVersion,
      this.#others.map(({ id }) => id),
      this.#socketFolder,
      clock,
    );
  }

  /** Resolves to the reason why etcd has ended; to undefined after `close`. */
  async #run(): Promise<string | undefined> {
    const { clock } = this.#options;
    const folder = this.#folder;
    await folder.noteData();
    if (this.#isClosed) return undefined;
    const { dataPath, founding, firstStart } = folder;
    const token = founding?.token ?? '';
    const etcd = new EtcdProcess({ ...this.#options, dataPath, socketFolder: this.#socketFolder, token, firstStart });
    this.#process = etcd;
    let cause: string | undefined;
    void etcd.ended.then((reason) => {
      cause = reason;
      this.#wake();
    });
    let upkeepMs = 0;
    let touchMs = 0;
    const hangs = this.#hangCheck();
    try {
      while (cause === undefined && !this.#isClosed) {
        await this.#observe();
        if (await hangs()) return `it has not responded for ${HUNG_MS / 1_000} s`;
        if (!this.#hasSockets) return `its sockets in ${this.#socketFolder} were removed`;
        if (clock.elapsed() >= touchMs) {
          touchMs = clock.elapsed() + TOUCH_MS;
          touchSockets(this.#socketFolder, clock.now());
        }
        if (this.#role === 'leader' && clock.elapsed() >= upkeepMs) {
          upkeepMs = clock.elapsed() + UPKEEP_MS;
          await this.#membership.removeFormerVoters();
        }
        if (cause === undefined) await this.#pause(this.#hasLeader ? PAUSE_MS.running : PAUSE_MS.waiting);
      }
    } finally {
      this.#role = 'absent';
      await etcd.stop();
    }
    return this.#isClosed ? undefined : cause;
  }

  /** Returns the function that judges each health check of one run of etcd. etcd starts to respond only when it has found a quorum. */
  #hangCheck(): () => Promise<boolean> {
    const { clock } = this.#options;
    let mustRespond = false;
    let silentMs = 0;
    let lookedAtMs = clock.elapsed();
    return async () => {
      silentMs = this.#role === 'absent' ? silentMs + Math.min(clock.elapsed() - lookedAtMs, MAX_STEP_MS) : 0;
      lookedAtMs = clock.elapsed();
      mustRespond ||= this.#role !== 'absent';
      if (silentMs < HUNG_MS) return false;
      if (mustRespond) return true;
      silentMs = 0;
      mustRespond = await this.#membership.runsElsewhere();
      return false;
    };
  }

  async #observe(): Promise<void> {
    const { clock, logger } = this.#options;
    this.#role = await this.#cluster.role();
    await this.#folder.noteData();
    if (this.#hasLeader) {
      await this.#folder.noteVersion(this.#options.etcdVersion);
      if (this.#wait?.logged !== undefined) logger.info(`${NAME} is available`);
      this.#wait = undefined;
    } else if (this.#wait === undefined) this.#waitsFor('etcd has no leader');
    else if (clock.elapsed() - this.#wait.sinceMs >= LOG_AFTER_MS) this.#waitsFor(await this.#membership.obstacle());
  }

  #waitsFor(reason: string): void {
    const { clock, logger } = this.#options;
    const wait = (this.#wait ??= { reason, sinceMs: clock.elapsed() });
    wait.reason = reason;
    if (this.#isClosed || reason === wait.logged || clock.elapsed() - wait.sinceMs < LOG_AFTER_MS) return;
    wait.logged = reason;
    logger.warn(`this node waits for ${NAME}: ${reason}`);
  }

  async #pause(ms: number): Promise<void> {
    if (!this.#isClosed)
      await within(this.#options.clock, ms, new Promise<void>((wake) => (this.#wake = wake)), undefined);
  }
}
