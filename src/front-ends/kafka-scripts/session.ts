import { Readable } from 'node:stream';
import {
  clientProperties,
  createClient,
  mergeLayers,
  readPropertiesLayer,
  tidied,
  unusedProperties,
  type Client,
  type ClientEnvironment,
  type ClientOptions,
} from '../../client/index.ts';
import { printableLines, type Clock, type FileSystem, type Random, type Terminal } from '../../base/index.ts';
import { readLines } from '../../schemas/readable-records/index.ts';
import { readPropertiesFile, type Properties } from '../../config/index.ts';
import { fail } from './failures.ts';

export type ClientDefaults = Pick<ClientOptions, 'clientId' | 'timeoutMs' | 'failsFast'>;

/** The JVM's exit codes: 128 plus the number of the signal. */
const SIGNALS = [
  ['SIGINT', 130],
  ['SIGTERM', 143],
] as const;

/** One run of a script: its streams, its files and its client. */
export class Session implements ClientEnvironment {
  readonly terminal: Terminal;
  readonly fs: FileSystem;
  readonly clock: Clock;
  readonly random: Random;
  readonly environment: Terminal['env'];
  readonly route: ClientEnvironment['route'];
  /** Whether it prints the notices about the flags that Kafka 4.2 has renamed (KIP-1147). */
  printsDeprecations = true;
  readonly #given: Client | undefined;
  #client: Client | undefined;
  #answers: AsyncGenerator<string, undefined> | undefined;

  /** @param client replaces the one that the flags describe */
  constructor(
    terminal: Terminal,
    { fs, clock, random, route }: Omit<ClientEnvironment, 'environment'>,
    client?: Client,
  ) {
    this.#given = this.#client = client;
    this.terminal = terminal;
    this.fs = fs;
    this.clock = clock;
    this.random = random;
    this.route = route;
    this.environment = terminal.env;
    terminal.stderr.on('error', () => {});
    terminal.stdout.on('error', ({ code, message }: NodeJS.ErrnoException) => {
      if (code !== 'EPIPE') this.warn(`The output cannot be written: ${message}`);
    });
  }

  /** Resolves when the system has taken the data, or to false if stdout is closed. A terminal gets no control characters. */
  write(data: string | Buffer): Promise<boolean> {
    const { stdout } = this.terminal;
    return new Promise((written) =>
      stdout.write(stdout.isTTY ? printableLines(data.toString()) : data, (error) => written(!error)),
    );
  }

  print(line: string): void {
    void this.write(`${line}\n`);
  }

  printAll(lines: readonly string[]): void {
    if (lines.length > 0) this.print(lines.join('\n'));
  }

  /** Prints a line on stderr. */
  warn(line: string): void {
    this.terminal.stderr.write(`${printableLines(line)}\n`);
  }

  /** The next line of stdin; undefined at its end. */
  async answer(): Promise<string | undefined> {
    return (await (this.#answers ??= textLines(this.terminal.stdin)).next()).value;
  }

  /** Lets a script finish its work after Ctrl-C or SIGTERM. A second signal ends the process. */
  onSignal(stop: () => void): void {
    for (const [signal, code] of SIGNALS)
      this.terminal.once(signal, () => {
        this.terminal.exitCode = code;
        stop();
      });
  }

  async lines(path: string): Promise<string[]> {
    const lines: string[] = [];
    for await (const line of textLines(Readable.from([this.fs.readFile(path)]))) lines.push(line);
    return lines;
  }

  /** Empty without a path. */
  properties(path: string | undefined): Properties {
    if (path === undefined) return new Map();
    return readPropertiesFile(this.fs.readFile(path))?.properties ?? fail(`${path} is not a properties file`);
  }

  /** The properties of a file as they are written; empty without a path. */
  propertiesLayer(path: string | undefined): Properties {
    return path === undefined ? new Map() : readPropertiesLayer(path, this.fs);
  }

  /** @param given those of the command line, which override the file */
  clientProperties(path: string | undefined, given: Properties = new Map()): Properties {
    return clientProperties(mergeLayers(this.propertiesLayer(path), tidied(given)), this);
  }

  /** Creates the client of this session. Unless `defaults` says otherwise, it waits for brokers that are still starting. */
  async client(properties: Properties, defaults?: ClientDefaults): Promise<Client> {
    if (this.#given !== undefined) return this.#given;
    const warn = (message: string): void => this.warn(`WARN ${message}`);
    for (const unused of unusedProperties(properties)) warn(`A client property has no effect: ${unused}`);
    return (this.#client = await createClient(properties, this, { clientId: 'adminclient-1', ...defaults }, warn));
  }

  async close(): Promise<void> {
    this.#client?.close();
    await this.#answers?.return(undefined);
  }
}

async function* textLines(input: Readable): AsyncGenerator<string, undefined> {
  for await (const lines of readLines(input)) yield* lines.map(String);
}
