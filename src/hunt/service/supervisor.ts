/** Kills, replaces and freezes `--app`, and does for its group what the passing of time would do. */
import { sleep, systemClock } from '../../base/index.ts';
import type { Link, Member } from '../../observing/index.ts';
import type { Kit } from '../../test-kit/index.ts';
import { LeaveGroup } from '../../wire/messages/index.ts';
import { QUIET, TICK_MS } from './pauses.ts';
import type { OpenHistory } from '../history/history.ts';
import type { OutsideResults } from './outside-results.ts';
import type { Program } from './program.ts';
import { Service, type ServiceCommands } from './service.ts';

/** The connections of a process that has ended close at once. This allows for a busy machine. */
const CLOSING_MS = 5_000;
/** With the quiet time after it, a woken instance has 3 s to write what it holds. */
const WAKING_MS = QUIET.calm - QUIET.complete;

/** What the application does in a calm run. */
export interface CalmBehavior {
  /** From its start to its first fetch. */
  readonly readyMs: number;
  /** From the end of the input to the last result. */
  readonly pauseMs: number;
  readonly hasExited: boolean;
}

export interface Supervised {
  readonly nodes: Kit['nodes'];
  readonly history: OpenHistory;
  /** Undefined in a calm run. */
  readonly calm: CalmBehavior | undefined;
  readonly results: OutsideResults | undefined;
  readonly members: () => readonly Member[];
  /** Whether a connection belongs to the application. */
  readonly isOwn: (link: Link) => boolean;
  readonly isOver: () => boolean;
  /** Whether the input has ended, and was fetched. */
  readonly hasFetchedAll: () => boolean;
  readonly end: (ending: 'crashed' | 'survived') => void;
}

const now = (): number => systemClock.elapsed();

export class Supervisor {
  readonly service: Service;
  readonly #run: Supervised;
  readonly #hasKillCommand: boolean;
  /** The connections of the instance that is ending. */
  #endingLinks: readonly Link[] = [];
  #resumedMs = -Infinity;
  #missed: string | undefined;

  constructor(commands: ServiceCommands, variables: NodeJS.ProcessEnv, run: Supervised) {
    this.#run = run;
    this.#hasKillCommand = commands.kill !== undefined;
    const note = (text: string): void => void run.history.events.push({ atMs: now(), text });
    this.service = new Service(commands, variables, { note, ended: (how) => this.#afterInstance(how) });
  }

  /** When an instance has last started or woken up. */
  get resumedMs(): number {
    return this.#resumedMs;
  }

  /** Why a fault has not happened as planned. */
  get missed(): string | undefined {
    return this.#missed;
  }

  /** Many services exit with 0 after an error. Only one that does so in a calm run has finished its work. */
  get replacesEachExit(): boolean {
    return this.#run.calm?.hasExited === false;
  }

  kill(): void {
    this.#endingLinks = this.#openLinks();
    this.#interrupts('kill');
    this.service.kill();
  }

  deploy(how: 'restart' | 'rolling'): void {
    this.#endingLinks = this.#openLinks();
    if (how === 'restart') this.#interrupts('deployment');
    const hasJoined = (next: Program): Promise<boolean> =>
      this.#hasJoined(next).finally(() => this.#interrupts('deployment'));
    void this.service.deploy(how === 'rolling' ? hasJoined : undefined);
  }

  /** The frozen instance wakes up when a second one has worked through the rest of the input. */
  async freeze(): Promise<void> {
    const { calm, history, isOver, hasFetchedAll } = this.#run;
    if (this.#hasKillCommand) return void (this.#missed = 'the hunt cannot freeze a service that needs --kill');
    const links = new Set(this.#openLinks());
    this.#interrupts('freeze');
    await this.service.freeze({
      evict: () => this.#removeMembers((link) => links.has(link)),
      hasJoined: async (next) => {
        if (await this.#hasJoined(next)) return true;
        this.#missed = 'a second instance did not come up beside the frozen one';
        return false;
      },
      hasWorked: async () => {
        const joinedMs = now();
        // The second instance can wait for a lock of the frozen one.
        const quietMs = (): number => (hasFetchedAll() ? QUIET.complete + (calm?.pauseMs ?? 0) : QUIET.partial);
        while (!isOver() && now() - Math.max(joinedMs, history.progressMs) < quietMs())
          await sleep(systemClock, TICK_MS);
        await this.#keepLines();
      },
    });
    this.#resumedMs = now() + WAKING_MS;
  }

  #interrupts(how: OpenHistory['interruptions'][number]['how']): void {
    this.#run.history.interruptions.push({ how, atMs: now() });
  }

  #openLinks(): Link[] {
    const { history, members, isOwn } = this.#run;
    const links = [...history.callers.values(), ...members().map(({ last }) => last)].map(({ link }) => link);
    return links.filter((link) => isOwn(link) && !link.context.isClosed);
  }

  /** Waits until a new member joins a group, and then for the rebalance. */
  async #hasJoined(next: Program): Promise<boolean> {
    const { history, calm, members, isOver } = this.#run;
    const { joining } = history;
    const known = new Set(members());
    const hasNewMember = (): boolean => members().some((member) => !known.has(member));
    const untilMs = now() + 2 * (calm?.readyMs ?? 0) + QUIET.committed;
    const isRunning = (): boolean => next.exitCode === undefined && !isOver();
    const isRebalancing = (): boolean => joining.size > 0 && now() < untilMs + QUIET.unsure;
    while (isRunning() && (isRebalancing() || (!hasNewMember() && now() < untilMs))) await sleep(systemClock, TICK_MS);
    return isRunning() && hasNewMember();
  }

  /** Their session timeouts would do the same, but tests do not wait that long. */
  async #removeMembers(isGone: (link: Link) => boolean): Promise<void> {
    const { members, nodes } = this.#run;
    for (const { groupId, memberId, last } of members()) {
      if (!isGone(last.link)) continue;
      // If this fails, the session of the member times out.
      await nodes.client
        .toCoordinator('group', groupId, LeaveGroup, { groupId, members: [{ memberId }] })
        .catch(() => {});
    }
  }

  async #keepLines(): Promise<void> {
    const { history, results } = this.#run;
    if (results === undefined || history.linesBeforeRestart !== undefined) return;
    await results.read();
    if (results.failure === undefined) history.linesBeforeRestart = history.lines;
  }

  async #hasSurvived(): Promise<boolean> {
    const links = this.#endingLinks;
    this.#endingLinks = [];
    const isOpen = (): boolean => links.some(({ context }) => !context.isClosed);
    for (const untilMs = now() + CLOSING_MS; isOpen() && now() < untilMs;) await sleep(systemClock, TICK_MS);
    return isOpen();
  }

  async #afterInstance(how: 'killed' | 'stopped' | number): Promise<boolean> {
    const { history, calm, end } = this.#run;
    if (how === 0 && !this.replacesEachExit) return false;
    if (calm === undefined || (await this.#hasSurvived())) {
      end(calm === undefined ? 'crashed' : 'survived');
      return false;
    }
    if (typeof how === 'number') this.#interrupts('exit');
    await this.#removeMembers(({ context }) => context.isClosed);
    await this.#keepLines();
    // An application that fails at each start makes no progress.
    if (typeof how !== 'number') this.#resumedMs = now();
    history.busyMs = now();
    return true;
  }
}
