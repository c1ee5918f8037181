/** The processes of `--app` in one run. Like an orchestrator, it replaces an instance that has ended. */
import { messageOf, sleep, systemClock } from '../../base/index.ts';
import { runShell } from './outside-results.ts';
import { Program } from './program.ts';

/** Before the start of an instance that has failed by itself, so that a crash loop leaves the processor to others. */
const RESTART_MS = 500;
/** The time between SIGTERM and SIGKILL in a deployment, as in Docker. */
const GRACE_MS = 10_000;

export interface ServiceCommands {
  readonly app: string;
  /** Kills a service that a signal to `app` does not reach. */
  readonly kill: string | undefined;
}

/** The steps while an instance is frozen. */
export interface Takeover {
  readonly evict: () => Promise<void>;
  readonly hasJoined: (next: Program) => Promise<boolean>;
  readonly hasWorked: () => Promise<void>;
}

export interface ServiceHooks {
  readonly note: (text: string) => void;
  /** Called after the end of an instance, before another one starts. Resolves to whether one shall run. */
  readonly ended: (how: 'killed' | 'stopped' | number) => Promise<boolean>;
}

export class Service {
  /** `starting`: a second instance is on its way. `stopping`: an instance has got SIGTERM, or waits to be woken up. */
  deployment: 'starting' | 'stopping' | undefined;
  readonly #words: readonly string[];
  readonly #killLine: string | undefined;
  readonly #variables: NodeJS.ProcessEnv;
  readonly #hooks: ServiceHooks;
  readonly #instances: Program[] = [];
  /** The instance that is replaced if it ends. */
  #current: Program | undefined;
  /** Resolves when the kill of the current instance is complete. */
  #killed: Promise<void> | undefined;
  #isStopped = false;

  constructor({ app: line, kill }: ServiceCommands, variables: NodeJS.ProcessEnv, hooks: ServiceHooks) {
    // With the trap, the shell outlasts SIGTERM until the service has ended, and has its exit code.
    this.#words = ['/bin/sh', '-c', `trap 'exit $?' TERM\n${line}`];
    this.#killLine = kill;
    this.#variables = variables;
    this.#hooks = hooks;
  }

  /** The instance that has started last. */
  get latest(): Program {
    return this.#instances.at(-1) as Program;
  }

  /** In the order of their starts. */
  get instances(): Program[] {
    return this.#instances.toSorted((one, other) => one.startMs - other.startMs);
  }

  start(): void {
    if (!this.#isStopped) this.#supervise(this.#launch());
  }

  kill(): void {
    const instance = this.#current;
    // Between two instances, there is nothing to kill.
    if (instance === undefined || instance.exitCode !== undefined) return;
    instance.kill();
    this.#killed = this.#runKill();
  }

  /** Stops the instance with SIGSTOP, lets a second one take over, and wakes the first up. Both then run. */
  async freeze({ evict, hasJoined, hasWorked }: Takeover): Promise<void> {
    const old = this.#current;
    if (old === undefined || old.exitCode !== undefined || this.#isStopped) return;
    old.signal('SIGSTOP');
    this.deployment = 'starting';
    await evict();
    if (this.#isStopped) return;
    const next = this.#launch();
    const isUp = await hasJoined(next);
    this.deployment = 'stopping';
    if (isUp) {
      this.#supervise(next);
      this.#hooks.note('the new instance has joined the group, in place of the frozen one');
      await hasWorked();
    } else {
      next.kill();
      this.#instances.push(...this.#instances.splice(this.#instances.indexOf(old), 1));
    }
    this.#hooks.note('the frozen instance wakes up');
    old.signal('SIGCONT');
    this.deployment = undefined;
  }

  /**
   * Ends the instance with SIGTERM, and replaces it.
   * @param hasJoined starts the new instance first, and resolves to whether it has joined the group
   */
  async deploy(hasJoined?: (next: Program) => Promise<boolean>): Promise<void> {
    const old = this.#current;
    if (old === undefined || old.exitCode !== undefined || this.#isStopped) return;
    this.#current = undefined;
    let next: Program | undefined;
    if (hasJoined !== undefined) {
      this.deployment = 'starting';
      next = this.#launch();
      const isUp = await hasJoined(next);
      if (!isUp) next.kill();
      if (!isUp) next = undefined;
      // A fixed port or a locked folder prevents a second instance.
      this.#hooks.note(
        `the new instance has ${isUp ? 'joined the group' : 'not come up'}, and the old one gets SIGTERM`,
      );
    }
    this.deployment = 'stopping';
    const isInTime = await old.stop(GRACE_MS);
    if (!isInTime) await this.#runKill();
    if (!isInTime) this.#hooks.note(`the old instance gets SIGKILL after ${GRACE_MS / 1_000} s`);
    if (!this.#isStopped && (await this.#hooks.ended('stopped'))) {
      if (next === undefined) this.start();
      else this.#supervise(next);
    }
    this.deployment = undefined;
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    const inTime = await Promise.all(this.#instances.map((instance) => instance.stop()));
    if (inTime.includes(false)) await this.#runKill();
  }

  async #runKill(): Promise<void> {
    if (this.#killLine === undefined) return;
    await runShell('--kill', this.#killLine, this.#variables).catch((error) => this.#hooks.note(messageOf(error)));
  }

  #launch(): Program {
    this.#instances.push(new Program(this.#words, this.#variables));
    return this.latest;
  }

  #supervise(instance: Program): void {
    this.#current = instance;
    void instance.ended.then(async (code) => {
      if (this.#current !== instance || this.#isStopped) return;
      const how = this.#killed === undefined ? code : 'killed';
      await this.#killed;
      this.#killed = undefined;
      if (code !== 0) instance.kill();
      if (how !== 'killed') await sleep(systemClock, RESTART_MS);
      if (!this.#isStopped && (await this.#hooks.ended(how))) this.start();
    });
  }
}
