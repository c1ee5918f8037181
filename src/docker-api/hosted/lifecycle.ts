/** Starts, stops and removes the containers of this process, and runs their commands. */
import { once } from 'node:events';
import { isoTime, messageOf, probePort, Sequence, systemClock, systemRandom, within } from '../../base/index.ts';
import { refusedLine, runProgram, shortened, type Live, type PublishedPort } from '../../containers/container/index.ts';
import { dockerAdvice } from '../../containers/image/index.ts';
import { unpack } from './archives.ts';
import type { BrokersOptions } from './brokers.ts';
import { CONTROL_LABEL, hasLabel, HostedContainer, STARTING, type Interpreter } from './container.ts';
import type { Creation } from './creation.ts';
import { DockerError } from './docker-error.ts';
import { refuseFields } from './fields.ts';
import { commandOf } from './image-files.ts';
import { networkOf } from './network.ts';
import { Servers } from './servers.ts';
import { KILL, signalOf, type Signal } from './signals.ts';
import { Reaper } from './small-servers.ts';
import type { Summary } from './summary.ts';

export interface Command {
  readonly words: readonly string[];
  readonly variables?: Readonly<Record<string, string>>;
  readonly folder?: string | undefined;
  readonly input?: Buffer | undefined;
  readonly signal?: AbortSignal;
}

export interface CommandResult {
  /** Undefined for a command that goes on until the container stops. */
  readonly status: number | undefined;
  readonly stdout: string;
  readonly stderr: string;
}

/** As in Docker. */
export const EXIT = { cannotRun: 126, killed: 137 } as const;
/** Below the ports that systems give out, so that none is taken before the server of the container opens it. */
const FREE_PORTS = { first: 20_000, count: 12_000 };
/** The longest time for which a request waits until the main command has read the files that the request has copied. */
const SETTLE_MS = 5_000;
/** Docker's defaults and limits. While a container starts, Ottla checks more often. */
const HEALTH = {
  intervalMs: 30_000,
  timeoutMs: 30_000,
  retries: 3,
  results: 5,
  characters: 4_096,
  whileStartingMs: 250,
};
const RESTART_MS = { first: 100, longest: 60_000 };
/** The longest delay of a timer. */
const FOREVER_MS = 2 ** 31 - 1;

const limitOf = (ms: number): number => (ms < 0 ? FOREVER_MS : Math.min(ms, FOREVER_MS));

export class Lifecycle {
  readonly all = new Set<HostedContainer>();
  onRemoved: ((container: HostedContainer) => void) | undefined;
  readonly #interpreter: Interpreter;
  readonly #summary: Summary;
  readonly #servers: Servers;
  readonly #steps = new WeakMap<HostedContainer, Sequence>();
  /** The main commands that neither sleep nor have ended. */
  readonly #busy = new WeakSet<HostedContainer>();
  readonly #mainCommands = new WeakMap<HostedContainer, Promise<unknown>>();
  readonly #givenPorts = new Set<number>();

  constructor(options: BrokersOptions, interpreter: Interpreter, summary: Summary) {
    this.#interpreter = interpreter;
    this.#summary = summary;
    this.#servers = new Servers(options, summary, (ryuk) => {
      const reaper = this.newReaper();
      void reaper.done.then(() => this.#end(ryuk, 0, 0));
      return reaper;
    });
  }

  /** For a Ryuk of this process or of the engine. */
  newReaper(): Reaper {
    return new Reaper((labels) => {
      for (const each of this.all)
        if (each.role !== 'ryuk' && labels.every((label) => hasLabel(each.labels, label))) void this.remove(each);
    });
  }

  /** After the removal of a volume, another container may have one of that name. */
  forgetVolume(name: string): void {
    this.#servers.brokers.volumes.delete(name);
  }

  /** Throws DockerError. @param image the known image that it counts as */
  create(creation: Creation, name: string, image: string): HostedContainer {
    refuseFields(creation);
    signalOf(creation.StopSignal || 'TERM');
    const container = new HostedContainer(creation, { name, image }, this.all, this.#interpreter);
    this.all.add(container);
    return container;
  }

  /** Rejects with DockerError. */
  async start(container: HostedContainer): Promise<void> {
    await this.#inTurn(container, async () => {
      if (container.isRunning || !this.all.has(container)) return;
      const ports = await Promise.all(container.service.ports.map((each) => this.#publish(each)));
      container.service = { ...container.service, ports };
      this.#begin(container);
    });
    await this.settle(container);
  }

  #begin(container: HostedContainer): void {
    const life = new AbortController();
    Object.assign(container, { status: 'running', health: STARTING, exitCode: 0, startedMs: systemClock.now(), life });
    this.#busy.add(container);
    const main = this.#runMain(container);
    this.#mainCommands.set(container, main);
    void main.then(async (status) => {
      if (status !== undefined && !life.signal.aborted) await this.#afterExit(container, status);
      if (container.life === life) this.#setIdle(container);
    });
    void this.#checkHealth(container);
  }

  /** The main command has ended by itself. A command that Ottla has refused would end in the same way again. */
  async #afterExit(container: HostedContainer, exitCode: number): Promise<void> {
    const { life, restartCount, creation } = container;
    const { Name, MaximumRetryCount } = creation.HostConfig.RestartPolicy;
    const retries = Name === 'on-failure' && exitCode !== 0 && restartCount < (MaximumRetryCount || Infinity);
    if (exitCode === EXIT.cannotRun || !(retries || /^(always|unless-stopped)$/.test(Name)))
      return this.#end(container, 0, exitCode);
    await this.#sleep(
      container,
      Math.min(RESTART_MS.first * 2 ** restartCount, RESTART_MS.longest),
      life.signal,
      'main',
    );
    await this.#inTurn(container, async () => {
      if (life.signal.aborted) return;
      await this.#stopPrograms(container, 0);
      container.restartCount++;
      this.#begin(container);
    });
  }

  /**
   * Some modules copy the config of the server right after its start script, and rely on the slow start of the real server. If
   * the script was faster here, it runs again. Rejects with DockerError.
   */
  async copy(container: HostedContainer, folder: string, archive: Buffer): Promise<void> {
    const followsCopy = container.isBeingFilled;
    container.isBeingFilled = container.isRunning;
    await container.waitingPorts.close();
    const paths = await unpack(container, folder, archive);
    if (!followsCopy || !paths.includes(container.image.configFile ?? '')) return;
    await this.#inTurn(container, async () => {
      if (!container.isRunning || !this.#servers.hasStarted(container)) return;
      await this.#stopPrograms(container, 0);
      await this.#servers.brokers.remove(container);
      this.#summary.retract(container);
      this.#begin(container);
    });
  }

  /** For a client that begins to wait: resolves when the main command has nothing more to do, so that its first try succeeds. */
  async settle(container: HostedContainer): Promise<void> {
    container.isBeingFilled = false;
    container.emit('changed');
    if (this.#busy.has(container)) await within(systemClock, SETTLE_MS, once(container, 'idle'), undefined);
  }

  /** @param graceMs the time for a shutdown; negative for no limit */
  async signal(
    container: HostedContainer,
    { exitCode, isKill }: Signal,
    graceMs: number,
    restarts = false,
  ): Promise<void> {
    if (exitCode === undefined) return;
    const isGraceful = !isKill && graceMs !== 0;
    await this.#end(container, isGraceful ? limitOf(graceMs) : 0, isGraceful ? exitCode : EXIT.killed, restarts);
  }

  /** Kills the container if it outlasts the signal. */
  async stop(container: HostedContainer, signal: Signal, graceMs: number, restarts = false): Promise<void> {
    const { life } = container;
    await this.signal(container, signal, graceMs, restarts);
    if (container.isRunning && signal.exitCode === undefined)
      await this.#sleep(container, limitOf(graceMs), life.signal, 'other');
    if (container.life === life) await this.signal(container, KILL, 0, restarts);
  }

  async #end(container: HostedContainer, graceMs: number, exitCode: number, restarts = false): Promise<void> {
    await this.#inTurn(container, async () => {
      if (!container.isRunning) return;
      await this.#stopPrograms(container, graceMs);
      const { Status, Log } = container.health;
      const { ExitCode = 0, Output = '' } = Log.at(-1) ?? {};
      if (Status !== 'healthy' && ExitCode !== 0)
        this.#summary.add(
          `${container.creation.Image} was not healthy: its check ended with code ${ExitCode}: ${shortened(Output) || 'no output'}`,
        );
      Object.assign(container, { status: 'exited', exitCode, finishedMs: systemClock.now() });
      container.emit('exited');
    });
    if (container.creation.HostConfig.AutoRemove && !restarts) await this.#delete(container);
  }

  async #stopPrograms(container: HostedContainer, graceMs: number): Promise<void> {
    container.life.abort();
    container.openPorts.clear();
    // A broker stops before its voter, because its handover needs the quorum.
    const stopServers = async (): Promise<void> => {
      for (const server of container.servers.splice(0).reverse()) await server.stop(graceMs);
    };
    await stopServers();
    // A start that was in progress has opened more.
    await this.#mainCommands.get(container);
    await container.waitingPorts.close();
    await stopServers();
    container.openPorts.clear();
    container.portsChanged();
    delete container.labels[CONTROL_LABEL];
  }

  /** Throws DockerError. */
  setPaused(container: HostedContainer, isPaused: boolean): void {
    if (!['kafka', 'redpanda'].includes(container.role))
      throw new DockerError(501, `Ottla pauses only brokers, not ${container.creation.Image}`);
    for (const server of container.servers) server.setPaused?.(isPaused);
    container.status = isPaused ? 'paused' : 'running';
  }

  async remove(container: HostedContainer): Promise<void> {
    await this.signal(container, KILL, 0);
    await this.#delete(container);
  }

  #delete(container: HostedContainer): Promise<void> {
    return this.#inTurn(container, async () => {
      if (!this.all.has(container)) return;
      await this.#servers.brokers.remove(container);
      this.all.delete(container);
      for (const { port } of container.service.ports) this.#givenPorts.delete(port);
      container.emit('removed');
      this.onRemoved?.(container);
      const folder = container.role === 'ryuk' ? undefined : this.#servers.brokers.evidenceFolderOf(container);
      folder?.write({ 'container.log': container.log.lines.map(({ text }) => text).join('') });
    });
  }

  async run(container: HostedContainer, command: Command, print?: Live['print']): Promise<CommandResult> {
    const { words, variables, folder = container.service.workingFolder, input = Buffer.alloc(0) } = command;
    const { withImage, files, life } = container;
    const signal = AbortSignal.any([life.signal, command.signal ?? []].flat());
    const service = { ...withImage, environment: { ...withImage.environment, ...variables }, workingFolder: folder };
    const sleep: Live['sleep'] = async (ms, ending, isPolling) => {
      const kind = print === undefined ? 'other' : isPolling ? 'polling' : 'main';
      if (kind === 'polling' && container.servers.length === 0)
        await container.waitingPorts.open(service.ports.map(({ port }) => port));
      return this.#sleep(container, ms, ending, kind);
    };
    const network = networkOf(container, this.#servers, signal);
    const {
      status,
      refusal,
      stdout = '',
      stderr = '',
    } = await this.#interpreter.interpret(service, words, {
      ...network,
      isRehearsal: false,
      live: { files, signal, input, print, sleep },
      run: (call) => runProgram(call, network),
    });
    if (signal.aborted) return { status: EXIT.killed, stdout, stderr: '' };
    if (refusal === undefined) return { status: status === 'endless' ? undefined : status, stdout, stderr };
    this.#summary.refused(container, refusedLine(refusal));
    return {
      status: EXIT.cannotRun,
      stdout: '',
      stderr: `ottla: ${refusedLine(refusal)}. ${dockerAdvice(container.creation.Image)}\n`,
    };
  }

  /** Resolves to the exit code, or to undefined if the container keeps running. */
  async #runMain(container: HostedContainer): Promise<number | undefined> {
    const print: Live['print'] = ({ stdout, stderr }) => {
      container.log.print(stdout);
      container.log.print(stderr, 'stderr');
    };
    const result = await this.run(container, { words: commandOf(container.service) }, print).catch((error: unknown) => {
      this.#summary.refused(container, `Ottla has failed: ${messageOf(error)}`);
      return { status: 1, stdout: '', stderr: `ottla: ${(error as Error).stack}\n` };
    });
    print(result.status === undefined ? { stdout: '', stderr: '' } : result);
    return result.status;
  }

  /** @param kind `main` and `polling` are sleeps of the main command, and a change of the container ends the latter */
  #sleep(
    container: HostedContainer,
    ms: number,
    signal: AbortSignal,
    kind: 'main' | 'polling' | 'other',
  ): Promise<void> {
    return new Promise((resolve) => {
      if (signal.aborted) return resolve();
      const wake = (): void => {
        timer.cancel();
        signal.removeEventListener('abort', wake);
        container.off('changed', wake);
        if (kind !== 'other') this.#busy.add(container);
        resolve();
      };
      const timer = systemClock.after(ms, wake);
      signal.addEventListener('abort', wake);
      if (kind === 'polling') container.once('changed', wake);
      if (kind !== 'other') this.#setIdle(container);
    });
  }

  #setIdle(container: HostedContainer): void {
    this.#busy.delete(container);
    container.emit('idle');
  }

  async #checkHealth(container: HostedContainer): Promise<void> {
    const { life, service, creation, startedMs = 0 } = container;
    if (service.healthCheck === undefined || !creation.Healthcheck) return;
    const { Interval, Timeout, StartPeriod, Retries } = creation.Healthcheck;
    const intervalMs = Interval / 1e6 || HEALTH.intervalMs;
    const retries = Retries || HEALTH.retries;
    let healthyMs = startedMs + StartPeriod / 1e6;
    for (await this.settle(container); !life.signal.aborted;) {
      if (container.status !== 'paused') {
        const Start = isoTime(systemClock.now());
        const signal = AbortSignal.timeout(Math.ceil(Timeout / 1e6) || HEALTH.timeoutMs);
        const failure = (error: unknown): CommandResult => ({ status: 1, stdout: '', stderr: messageOf(error) });
        const { status, stdout, stderr } = await this.run(container, { words: service.healthCheck, signal }).catch(
          failure,
        );
        if (life.signal.aborted) return;
        const Output = signal.aborted ? 'Health check exceeded timeout' : (stdout + stderr).slice(0, HEALTH.characters);
        const result = {
          Start,
          End: isoTime(systemClock.now()),
          ExitCode: signal.aborted ? -1 : (status ?? -1),
          Output,
        };
        if (status === 0) healthyMs = systemClock.now();
        const FailingStreak = Math.max(Math.floor((systemClock.now() - healthyMs) / intervalMs), 0);
        const { Status, Log } = container.health;
        container.health = {
          Status: status === 0 ? 'healthy' : FailingStreak >= retries ? 'unhealthy' : Status,
          FailingStreak,
          Log: [...Log, result].slice(-HEALTH.results),
        };
      }
      const ms = container.health.Status === 'starting' ? Math.min(intervalMs, HEALTH.whileStartingMs) : intervalMs;
      await this.#sleep(container, ms, life.signal, 'other');
    }
  }

  /** A container keeps its ports over a restart. */
  async #publish(given: PublishedPort): Promise<PublishedPort> {
    for (let tries = 0; ; tries++) {
      const port = given.port || FREE_PORTS.first + systemRandom.below(FREE_PORTS.count);
      if (given.port === 0 && this.#givenPorts.has(port)) continue;
      this.#givenPorts.add(port);
      const problem = await probePort({ host: 'localhost', port }).catch(messageOf);
      if (problem === undefined) return { ...given, port };
      if (given.port !== 0 || tries > FREE_PORTS.count)
        throw new DockerError(500, `Bind for 127.0.0.1:${port} failed: port is already allocated (${problem})`);
    }
  }

  #inTurn(container: HostedContainer, step: () => Promise<void>): Promise<void> {
    return this.#steps.getOrInsertComputed(container, () => new Sequence()).run(step);
  }
}
