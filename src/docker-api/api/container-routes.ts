/** The requests for one container of this process. */
import { once } from 'node:events';
import * as v from 'valibot';
import { isoTime, sleep, systemClock } from '../../base/index.ts';
import { dockerAdvice } from '../../containers/image/index.ts';
import { MAX_ARCHIVE_BYTES, pack } from '../hosted/archives.ts';
import type { LogLine } from '../hosted/container-log.ts';
import { newId, type HostedContainer } from '../hosted/container.ts';
import { variablesOf } from '../hosted/creation.ts';
import { DockerError } from '../hosted/docker-error.ts';
import { EXIT, type Lifecycle } from '../hosted/lifecycle.ts';
import { signalOf, type Signal } from '../hosted/signals.ts';
import { readAll, type Exchange } from './exchange.ts';
import { inspectionOf } from './inspection.ts';

const flag = v.nullish(v.boolean(), false);
const EXEC = v.object({
  Cmd: v.pipe(v.array(v.string()), v.nonEmpty('no command is given')),
  Env: v.nullish(v.array(v.string()), []),
  WorkingDir: v.nullish(v.string(), ''),
  Tty: flag,
  AttachStdin: flag,
  AttachStdout: flag,
  AttachStderr: flag,
});

interface Exec extends v.InferOutput<typeof EXEC> {
  readonly container: HostedContainer;
  hasStarted: boolean;
  exitCode: number | null;
}

const DEFAULT_GRACE_S = 10;
const MAX_EXECS = 10_000;
/** Docker's library for Python loses the output that arrives together with the headers. */
const AFTER_HEADERS_MS = 50;

export class ContainerRoutes {
  readonly #lifecycle: Lifecycle;
  readonly #execs = new Map<string, Exec>();

  constructor(lifecycle: Lifecycle) {
    this.#lifecycle = lifecycle;
    lifecycle.onRemoved = (removed) => {
      for (const [id, { container }] of this.#execs) if (container === removed) this.#execs.delete(id);
    };
  }

  hasExec(id: string): boolean {
    return this.#execs.has(id);
  }

  /** Rejects with DockerError. @param action the part of the path after the container */
  async serve(exchange: Exchange, container: HostedContainer, action: string): Promise<void> {
    const { query, request } = exchange;
    const lifecycle = this.#lifecycle;
    const { StopSignal, StopTimeout } = container.creation;
    const graceMs = Number(query.get('t') || (StopTimeout ?? DEFAULT_GRACE_S)) * 1_000;
    const signal = (usual: string): Signal => signalOf(query.get('signal') || usual);
    if (Number.isNaN(graceMs)) throw new DockerError(400, `t is ${query.get('t')}, which is not a number`);
    if (request.method !== 'PUT') container.isBeingFilled = false;
    const need = (isTrue: boolean, state: string): void => {
      if (!isTrue) throw new DockerError(409, `Container ${container.id} ${state}`);
    };
    switch (`${request.method} ${action}`) {
      case 'GET json':
        return exchange.send(200, inspectionOf(container));
      case 'GET logs':
        await lifecycle.settle(container);
        return sendLog(exchange, container, exchange.has('follow') && container.isRunning, true);
      case 'POST attach':
        return sendLog(exchange, container, exchange.has('stream'), exchange.has('logs'));
      case 'POST start':
        if (container.isRunning) return exchange.send(304);
        await lifecycle.start(container).catch(async (error: unknown) => {
          if (container.creation.HostConfig.AutoRemove) await lifecycle.remove(container);
          throw error;
        });
        break;
      case 'POST stop':
        if (!container.isRunning) return exchange.send(304);
        await lifecycle.stop(container, signal(StopSignal || 'TERM'), graceMs);
        break;
      case 'POST kill': {
        const sent = signal('KILL');
        need(container.isRunning, 'is not running');
        await lifecycle.signal(container, sent, DEFAULT_GRACE_S * 1_000);
        break;
      }
      case 'POST restart':
        await lifecycle.stop(container, signal(StopSignal || 'TERM'), graceMs, true);
        await lifecycle.start(container);
        break;
      case 'POST pause':
        need(container.status === 'running', container.isRunning ? 'is already paused' : 'is not running');
        lifecycle.setPaused(container, true);
        break;
      case 'POST unpause':
        // Docker has no status of its own for this.
        if (container.status !== 'paused') throw new DockerError(500, `Container ${container.id} is not paused`);
        lifecycle.setPaused(container, false);
        break;
      case 'POST wait': {
        const condition = query.get('condition');
        exchange.response.writeHead(200, { 'Content-Type': 'application/json' }).flushHeaders();
        if (condition === 'removed') await once(container, 'removed');
        else if (container.isRunning || condition === 'next-exit') await once(container, 'exited');
        return void exchange.response.end(JSON.stringify({ StatusCode: container.exitCode, Error: null }));
      }
      case 'DELETE ':
        need(!container.isRunning || exchange.has('force'), 'is running: stop it before the removal, or force that');
        await lifecycle.remove(container);
        break;
      case 'PUT archive':
        await lifecycle.copy(container, query.get('path') ?? '/', await exchange.bytes(MAX_ARCHIVE_BYTES));
        return exchange.send(200);
      case 'HEAD archive':
      case 'GET archive': {
        const { archive, stat } = await pack(container, query.get('path') ?? '/');
        return exchange.send(200, archive, {
          'Content-Type': 'application/x-tar',
          'X-Docker-Container-Path-Stat': stat,
        });
      }
      case 'POST exec': {
        need(container.status === 'running', container.isRunning ? 'is paused' : 'is not running');
        const Id = newId();
        this.#execs.set(Id, { ...(await exchange.json(EXEC)), container, hasStarted: false, exitCode: null });
        if (this.#execs.size > MAX_EXECS) this.#execs.delete(this.#execs.keys().next().value ?? '');
        return exchange.send(201, { Id });
      }
      default:
        throw new DockerError(
          501,
          `Ottla does not have ${request.method} /containers/ID/${action} for its containers. ${dockerAdvice(container.creation.Image)}`,
        );
    }
    exchange.send(204);
  }

  async serveExec(exchange: Exchange, id: string, action: string): Promise<void> {
    const exec = this.#execs.get(id) as Exec;
    const { container, Cmd, Tty, AttachStdin, AttachStdout, AttachStderr, exitCode } = exec;
    if (action === 'json')
      return exchange.send(200, {
        ID: id,
        Running: exec.hasStarted && exitCode === null,
        ExitCode: exitCode,
        ContainerID: container.id,
        Pid: 0,
        OpenStdin: AttachStdin,
        OpenStdout: AttachStdout,
        OpenStderr: AttachStderr,
        CanRemove: false,
        DetachKeys: '',
        ProcessConfig: { tty: Tty, entrypoint: Cmd[0], arguments: Cmd.slice(1), privileged: false },
      });
    if (action !== 'start') throw new DockerError(501, `Ottla does not have /exec/ID/${action} for its containers`);
    if (exec.hasStarted) throw new DockerError(409, `exec command ${id} has already run`);
    exec.hasStarted = true;
    const { Detach } = await exchange.json(v.object({ Detach: flag }));
    const stream = Detach ? void exchange.send(200) : exchange.stream(Tty);
    try {
      const { upgraded, request } = exchange;
      if (/python/i.test(request.headers['user-agent'] ?? '')) await sleep(systemClock, AFTER_HEADERS_MS);
      const input = AttachStdin && upgraded !== undefined ? await readAll(upgraded, MAX_ARCHIVE_BYTES) : undefined;
      const command = { words: Cmd, variables: variablesOf(exec.Env), folder: exec.WorkingDir || undefined, input };
      await this.#lifecycle.settle(container);
      const { status, stdout, stderr } = await this.#lifecycle.run(container, command);
      if (AttachStdout) stream?.write({ stream: 'stdout', text: stdout });
      if (AttachStderr) stream?.write({ stream: 'stderr', text: stderr });
      container.emit('changed');
      if (status === undefined && container.isRunning) await once(container, 'exited');
      exec.exitCode = status ?? EXIT.killed;
    } finally {
      exec.exitCode ??= EXIT.cannotRun;
      stream?.output.end();
    }
  }
}

function sendLog(exchange: Exchange, container: HostedContainer, follows: boolean, hasEarlier: boolean): void {
  const { log, creation } = container;
  const [since = 0, until = 0, tail = NaN] = ['since', 'until', 'tail'].map((name) =>
    parseFloat(exchange.query.get(name) ?? ''),
  );
  const { write, output } = exchange.stream(creation.Tty);
  const send = ({ stream, text, ms }: LogLine): void => {
    if (exchange.has(stream) && !(ms < since * 1_000) && !(until > 0 && ms > until * 1_000))
      write({ stream, text: exchange.has('timestamps') ? `${isoTime(ms)} ${text}` : text });
  };
  if (hasEarlier) log.lines.slice(tail >= 0 ? Math.max(log.lines.length - tail, 0) : 0).forEach(send);
  const end = (): void => {
    log.off('line', send);
    container.off('exited', end).off('removed', end);
    output.end();
  };
  if (!follows) return end();
  log.on('line', send);
  container.once('exited', end).once('removed', end);
  output.once('close', end);
}
