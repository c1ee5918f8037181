/**
 * `ottla start --on-request`: one process for many brokers of the packages for Python, Java and Go. A connection stands for
 * the process of one broker, with its input and its output, so only the first broker of a test process waits for Node to start.
 *
 * The process prints its port and a token. A package connects, and sends one line: the token, and JSON with `flags`, `variables` and `folder`.
 * The process answers `accepted`, and sends the broker's log. It stops the broker when the package closes its side of the connection.
 * - A connection that closes without `accepted` makes the package ask a new process.
 * - A connection that closes before the ready event makes it run a separate `ottla start`, which prints the reason of a failure. Only brokers
 *   in memory share a process, so the first attempt leaves no data that the second would find.
 * - After 30 seconds without a response, the package kills the process.
 */
import { inspect } from 'node:util';
import { systemClock, systemRandom, within, type Timer } from '../../base/index.ts';
import { afterToken, listenForLines, type LineConnection } from '../../adapters/network/index.ts';
import { openLog, Stopping } from '../../process/index.ts';
import { runRequested, type Requested } from './run-requested.ts';
import { Surroundings, type SurroundingsOfTest } from './surroundings.ts';

/** The brokers of a process share one thread, so a test with more of them gets a further process. */
const MAX_OPEN = 16;
/** A JVM can drop the classes of a test run without closing their pipes. */
const IDLE_MS = 60_000;
/** Below the 30 seconds after which the packages kill this process, with its other brokers. */
const STOP_MS = 20_000;
/** More than systems allow for the arguments and variables of a process. */
const MAX_REQUEST_LENGTH = 8 * 1024 * 1024;

interface StartRequest extends SurroundingsOfTest {
  /** The words after `ottla start`. */
  readonly flags: readonly string[];
}

type Services = Pick<Requested, 'readFlags' | 'testKit' | 'warnings'>;

/** Runs until standard input has ended and the last broker has stopped. */
export async function serveRequests(services: Services): Promise<void> {
  const brokers = new RequestedBrokers(services);
  const { logger } = openLog({ logLevel: 'info', logFormat: 'text' }, {}, (text) => brokers.printToAll(text));
  // The data is in memory, so a signal need not wait for the brokers.
  new Stopping(logger).started({ close: () => Promise.resolve() });
  process.on('uncaughtExceptionMonitor', (error) => brokers.printToAll(`${inspect(error)}\n`));
  // The packages close the pipe after the first line.
  for (const output of [process.stdout, process.stderr]) output.on('error', () => {});
  process.stdin.on('close', () => brokers.retire()).resume();
  const token = systemRandom.bytes(16).toString('hex');
  const port = await listenForLines({ maxLength: MAX_REQUEST_LENGTH, timeoutMs: IDLE_MS }, (line, connection) => {
    const request = parseRequest(line, token);
    if (request === undefined) connection.end();
    else brokers.start(request, connection);
  });
  process.stdout.write(`Ottla takes requests on port ${port} with the token ${token}\n`);
}

/** A request is the token, followed by a JSON object. Undefined for anything else. */
function parseRequest(line: string, token: string): StartRequest | undefined {
  const json = afterToken(line, token);
  if (json === undefined) return undefined;
  try {
    const { flags, variables, folder } = JSON.parse(json) as Record<string, unknown>;
    if (!isTextList(flags) || !isTextList(variables)) return undefined;
    return folder === undefined || typeof folder === 'string' ? { flags, variables, folder } : undefined;
  } catch {
    return undefined;
  }
}

const isTextList = (value: unknown): value is string[] =>
  Array.isArray(value) && value.every((each) => typeof each === 'string');

class RequestedBrokers {
  readonly #services: Services;
  readonly #surroundings = new Surroundings();
  readonly #open = new Set<LineConnection>();
  #isRetired = false;
  #idle: Timer | undefined;

  constructor(services: Services) {
    this.#services = services;
    this.#waitForRequests();
  }

  /** Closes the connection without a line if the test needs a new process of this kind. */
  start(request: StartRequest, connection: LineConnection): void {
    if (this.#isRetired || this.#open.size === MAX_OPEN || !this.#surroundings.enter(request)) return connection.end();
    this.#idle?.cancel();
    this.#open.add(connection);
    connection.write('accepted\n');
    void this.#run(request, connection).then((isClean) => {
      this.#isRetired ||= !isClean;
      this.#open.delete(connection);
      if (this.#open.size === 0) this.#surroundings.leave();
      connection.end();
      if (this.#open.size === 0) this.#waitForRequests();
    });
  }

  /** Resolves to false if a part of the broker may still be running. */
  async #run({ flags }: StartRequest, { inputEnded, write: print }: LineConnection): Promise<boolean> {
    const running = runRequested({ ...this.#services, flags, inputEnded, print });
    await Promise.race([running, inputEnded]);
    const isClean = await within(systemClock, STOP_MS, running, undefined);
    // The packages make the stop fail if a line starts like this.
    if (isClean === undefined)
      print(`ottla: the broker has not stopped in ${STOP_MS} ms; its ports may still be open\n`);
    return isClean ?? false;
  }

  printToAll(text: string): void {
    for (const connection of this.#open) connection.write(text);
  }

  /** Takes no further requests, and ends the process after its last broker. */
  retire(): void {
    this.#isRetired = true;
    if (this.#open.size === 0) process.exit(0);
  }

  #waitForRequests(): void {
    if (this.#isRetired) process.exit(0);
    this.#idle = systemClock.after(IDLE_MS, () => this.retire());
  }
}
