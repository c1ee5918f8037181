/** Serves the Docker Engine API on a private socket, and runs the containers of Kafka as Ottla (docs/testing/containers.md). */
import { basename, dirname, join } from 'node:path';
import { tmpdir } from 'node:os';
import { once } from 'node:events';
import { createServer, ServerResponse, type IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import { messageOf, PrivateFolder, systemClock, systemRandom, within } from '../base/index.ts';
import { loadInterpreter } from '../containers/container/index.ts';
import { checkImages, refuse } from '../containers/image/index.ts';
import type { ContainersEvent } from '../launch/index.ts';
import { exitOnUserError } from '../process/index.ts';
import type { StartOptions } from '../settings/index.ts';
import { Daemon } from './api/daemon.ts';
import { findEngine, PROPERTIES_FILE, testcontainersProperties } from './api/engine.ts';
import { Exchange } from './api/exchange.ts';
import { WithoutEngine } from './api/without-engine.ts';
import type { BrokersOptions } from './hosted/brokers.ts';
import { DockerError } from './hosted/docker-error.ts';
import { Lifecycle } from './hosted/lifecycle.ts';
import { Summary } from './hosted/summary.ts';

const END_MS = 20_000;
const SOCKET = 'docker.sock';
/** The limit of macOS for the path of a socket. */
const MAX_SOCKET_BYTES = 103;

interface ServerOptions extends BrokersOptions, Pick<StartOptions, 'images'> {
  readonly kafkaImage: string;
  /** The fixed path for a project. */
  readonly socket?: string;
}

/** Creates a folder that only this user can enter. That of a run is removed at the exit. Throws UnusableConfigError. */
function socketPath(fixed: string | undefined): string {
  const name = `ottla-run-${fixed === undefined ? systemRandom.bytes(12).toString('hex') : basename(fixed)}`;
  if (process.platform === 'win32') return `//./pipe/${name}`;
  if (fixed !== undefined) {
    if (Buffer.byteLength(fixed) > MAX_SOCKET_BYTES)
      refuse(fixed, 'is too long for a socket: set XDG_STATE_HOME to a shorter path');
    new PrivateFolder(dirname(fixed)).create().remove(basename(fixed));
    return fixed;
  }
  const fits = Buffer.byteLength(join(tmpdir(), name, SOCKET)) <= MAX_SOCKET_BYTES;
  const folder = new PrivateFolder(join(fits ? tmpdir() : '/tmp', name));
  folder.renew();
  process.once('exit', () => folder.removeAll());
  return folder.pathOf(SOCKET);
}

/** Prints a `ContainersEvent`, and runs until standard input ends. Standard error then gets the summary. */
export const serveContainers = (options: ServerOptions): Promise<void> => serveUntilEnd(options).catch(exitOnUserError);

async function serveUntilEnd(options: ServerOptions): Promise<void> {
  checkImages(options.images);
  for (const output of [process.stdout, process.stderr]) output.on('error', () => {});
  const ended = Promise.race([once(process.stdin.resume(), 'close'), once(process, 'SIGTERM')]);
  // The tests can still use their containers after Ctrl-C. A closed terminal ends the run in the same way.
  for (const signal of ['SIGINT', 'SIGHUP']) process.on(signal, () => {});
  // Brokers would read the JAAS file that it names.
  delete process.env['KAFKA_OPTS'];
  const socket = socketPath(options.socket);
  const dockerHost = `${process.platform === 'win32' ? 'npipe' : 'unix'}://${socket}`;
  // A shell that has the variables of the project starts it again.
  if (process.env['DOCKER_HOST'] === dockerHost)
    for (const name of ['DOCKER_HOST', 'TESTCONTAINERS_HOST_OVERRIDE']) Reflect.deleteProperty(process.env, name);
  const [found, interpreter] = await Promise.all([findEngine(process.env), loadInterpreter()]);
  const printsAtOnce = (options.startedBy ?? options.socket) !== undefined;
  const print = (line: string): void => void process.stderr.write(`ottla: ${line}\n`);
  const summary = new Summary(printsAtOnce ? print : undefined);
  const lifecycle = new Lifecycle(options, interpreter, summary);
  const engine = typeof found === 'string' ? new WithoutEngine(found) : found;
  const daemon = new Daemon({ ...options, lifecycle, summary, engine, socket });
  let isUsed = false;

  function serve(exchange: Exchange): void {
    isUsed = true;
    daemon.serve(exchange).catch((error: unknown) => {
      const status = error instanceof DockerError ? error.status : 500;
      const message = messageOf(error);
      if (status === 501 || !(error instanceof DockerError)) summary.add(`Refused: ${message}`);
      if (exchange.response.headersSent) exchange.response.destroy();
      else exchange.send(status, { message });
    });
  }

  // Builds, logs and commands can take any time.
  const server = createServer({ requestTimeout: 0, keepAliveTimeout: 0 }, (...both) => serve(new Exchange(...both)));
  server.on('upgrade', (request: IncomingMessage, upgraded: Socket, head: Buffer) => {
    const response = new ServerResponse(request);
    response.assignSocket(request.socket);
    upgraded.on('error', () => {}).unshift(head);
    serve(new Exchange(request, response, upgraded));
  });
  await once(server.listen(socket), 'listening');
  const event: ContainersEvent = { event: 'ready', dockerHost, hasEngine: typeof found !== 'string' };
  process.stdout.write(`${JSON.stringify(event)}\n`);
  await ended;
  const removals = [...lifecycle.all].map((each) =>
    lifecycle.remove(each).catch((error) => summary.add(messageOf(error))),
  );
  await within(systemClock, END_MS, Promise.all(removals), undefined);
  if (!printsAtOnce) {
    (isUsed ? summary.lines : ['warning: no program has used DOCKER_HOST, so Ottla has replaced no container']).forEach(
      print,
    );
    if (testcontainersProperties().has('tc.host'))
      print(`warning: Testcontainers prefers tc.host in ${PROPERTIES_FILE} to DOCKER_HOST: remove that line`);
  }
  process.stderr.write('', () => process.exit(0));
}
