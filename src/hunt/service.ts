/** The processes of `--app` in one run. Like an orchestrator, it replaces an instance that has ended. */
import { sleep, systemClock } from '../base/index.ts';
import { Program } from './programs.ts';

const RESTART_MS = 500;
/** The time between SIGTERM and SIGKILL in a deployment, as in Docker. */
const GRACE_MS = 10_000;

export interface ServiceHooks {
  readonly note: (text: string) => void;
  /** Called after the end of an instance, before another one starts. Resolves to whether one shall run. */
  readonly ended: (how: 'killed' | 'stopped' | number) => Promise<boolean>;
}

export class Service {
  /** `starting`: a second instance is on its way. `stopping`: an instance has got SIGTERM. */
  deployment: 'starting' | 'stopping' | undefined;
  readonly #words: readonly string[];
  readonly #variables: NodeJS.ProcessEnv;
  readonly #hooks: ServiceHooks;
  readonly #instances: Program[] = [];
  /** The instance that is replaced if it ends. */
  #current: Program | undefined;
  #isKilled = false;
  #isStopped = false;

  constructor(line: string, variables: NodeJS.ProcessEnv, hooks: ServiceHooks) {
    // With the trap, the shell outlasts SIGTERM until the service has ended. Otherwise the service would get a second SIGTERM.
    this.#words = ['/bin/sh', '-c', `trap 'exit 143' TERM\n${line}`];
    this.#variables = variables;
    this.#hooks = hooks;
  }

  /** The instance that has started last. */
  get latest(): Program {
    return this.#instances.at(-1) as Program;
  }

  get lastLines(): string[] {
    // The shell prints this when SIGTERM has ended its command.
    return Program.lastLinesOf(this.#instances).filter((line) => !/^Terminated(: 15)?$/.test(line));
  }

  start(): void {
    if (!this.#isStopped) this.#supervise(this.#launch());
  }

  kill(): void {
    this.#isKilled = true;
    this.#current?.kill();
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
      this.#hooks.note(`the second instance has ${isUp ? 'joined' : 'not come up'}, and the first gets SIGTERM`);
    }
    this.deployment = 'stopping';
    const isInTime = await old.stop(GRACE_MS);
    this.#hooks.note(isInTime ? 'the instance has stopped' : `the instance gets SIGKILL after ${GRACE_MS / 1_000} s`);
    if (!this.#isStopped && (await this.#hooks.ended('stopped'))) {
      if (next === undefined) this.start();
      else this.#supervise(next);
    }
    this.deployment = undefined;
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await Promise.all(this.#instances.map((instance) => instance.stop()));
  }

  #launch(): Program {
    this.#instances.push(new Program(this.#words, this.#variables));
    return this.latest;
  }

  #supervise(instance: Program): void {
    this.#current = instance;
    void instance.ended.then(async (code) => {
      if (this.#current !== instance || this.#isStopped) return;
      const how = this.#isKilled ? 'killed' : code;
      this.#isKilled = false;
      if (code !== 0) instance.kill();
      await sleep(systemClock, RESTART_MS);
      if (!this.#isStopped && (await this.#hooks.ended(how))) this.start();
    });
  }
}
