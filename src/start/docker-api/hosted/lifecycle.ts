/** Starts, stops and removes the containers of this process, and runs their commands. */
import { once } from 'node:events';
import { messageOf, probePort, Sequence, systemClock, systemRandom, within } from '../../../base/index.ts';
import { refusedLine, runProgram, type Live, type PublishedPort } from '../../container/index.ts';
import { unpack } from './archives.ts';
import type { BrokersOptions } from './brokers.ts';
import { CONTROL_LABEL, hasLabel, HostedContainer, type Interpreter } from './container.ts';
import type { Creation } from './creation.ts';
import { DockerError } from './docker-error.ts';
import { commandOf } from './image-files.ts';
import { networkOf } from './network.ts';
import { Servers } from './servers.ts';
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
export const EXIT = { cannotRun: 126, killed: 137, terminated: 143 } as const;
/** Below the ports that systems give out, so that none is taken before the server of the container opens it. */
const FREE_PORTS = { first: 20_000, count: 12_000 };
/** The longest time for which a request waits until the main command has used what the request has brought. */
const SETTLE_MS = 5_000;
/** Some modules copy the config after the start script, and rely on the slow start of the real server. */
const COPYING_MS = 300;
const HEALTH = { intervalMs: 30_000, timeoutMs: 30_000, retries: 3, whileStartingMs: 250 };

export class Lifecycle {
  readonly all = new Set<HostedContainer>();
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
    this.#servers = new Servers(options, summary, (labels) => {
      for (const each of this.all)
        if (each.role !== 'ryuk' && labels.every((label) => hasLabel(each.labels, label))) void this.remove(each);
    });
  }

  create(creation: Creation, name: string): HostedContainer {
    const container = new HostedContainer(creation, name, this.all, this.#interpreter);
    this.all.add(container);
    return container;
  }

  /** Rejects with DockerError. */
  async start(container: HostedContainer): Promise<void> {
    await this.#inTurn(container, async () => {
      if (container.isRunning || !this.all.has(container)) return;
      const ports = await Promise.all(container.service.ports.map((each) => this.#publish(each)));
      const life = new AbortController();
      const state = { status: 'running', health: 'starting', exitCode: 0, startedMs: systemClock.now() } as const;
      Object.assign(container, { ...state, life, service: { ...container.service, ports } });
      this.#busy.add(container);
      const main = this.#runMain(container);
      this.#mainCommands.set(container, main);
      void main.then(async (status) => {
        if (status !== undefined && !life.signal.aborted) await this.stop(container, 0, status);
        if (container.life === life) this.#setIdle(container);
      });
      void this.#checkHealth(container);
    });
    await this.settle(container);
  }

  /** Rejects with DockerError. */
  async copy(container: HostedContainer, folder: string, archive: Buffer): Promise<void> {
    if (container.isRunning) container.copyingUntilMs = systemClock.elapsed() + COPYING_MS;
    await container.waitingPorts.close();
    await unpack(container, folder, archive);
    container.emit('changed');
  }

  /** For a client that begins to wait: resolves when the main command has nothing more to do, so that its first try succeeds. */
  async settle(container: HostedContainer): Promise<void> {
    container.copyingUntilMs = 0;
    container.emit('changed');
    if (this.#busy.has(container)) await within(systemClock, SETTLE_MS, once(container, 'idle'), undefined);
  }

  async stop(container: HostedContainer, graceMs: number, exitCode?: number, restarts = false): Promise<void> {
    await this.#inTurn(container, async () => {
      if (!container.isRunning) return;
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
      const code = exitCode ?? (graceMs > 0 ? EXIT.terminated : EXIT.killed);
      Object.assign(container, { status: 'exited', exitCode: code, finishedMs: systemClock.now() });
      container.emit('exited');
    });
    if (container.creation.HostConfig.AutoRemove && !restarts) await this.#delete(container);
  }

  /** Throws DockerError. */
  setPaused(container: HostedContainer, isPaused: boolean): void {
    if (!['kafka', 'redpanda'].includes(container.role))
      throw new DockerError(501, `Ottla pauses only brokers, not ${container.service.image}`);
    for (const server of container.servers) server.setPaused?.(isPaused);
    container.status = isPaused ? 'paused' : 'running';
  }

  async remove(container: HostedContainer): Promise<void> {
    await this.stop(container, 0);
    await this.#delete(container);
  }

  #delete(container: HostedContainer): Promise<void> {
    return this.#inTurn(container, async () => {
      if (!this.all.has(container)) return;
      await this.#servers.brokers.remove(container);
      this.all.delete(container);
      for (const { port } of container.service.ports) this.#givenPorts.delete(port);
      container.emit('removed');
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
    return { status: EXIT.cannotRun, stdout: '', stderr: `ottla: ${refusedLine(refusal)}\n` };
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
    const [intervalMs, retries] = [Interval / 1e6 || HEALTH.intervalMs, Retries || HEALTH.retries];
    let healthyMs = startedMs + StartPeriod / 1e6;
    for (await this.settle(container); !life.signal.aborted;) {
      const signal = AbortSignal.timeout(Math.ceil(Timeout / 1e6) || HEALTH.timeoutMs);
      const { status } = await this.run(container, { words: service.healthCheck, signal }).catch(() => ({ status: 1 }));
      if (life.signal.aborted) return;
      if (status === 0) [container.health, healthyMs] = ['healthy', systemClock.now()];
      else if (systemClock.now() - healthyMs >= retries * intervalMs) container.health = 'unhealthy';
      const ms = container.health === 'starting' ? Math.min(intervalMs, HEALTH.whileStartingMs) : intervalMs;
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
