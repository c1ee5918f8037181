import { resolve } from 'node:path';
import { buffer } from 'node:stream/consumers';
import {
  decodeTextFile,
  diskFileSystem,
  Progress,
  systemClock,
  systemRandom,
  type Terminal,
} from '../../base/index.ts';
import {
  asValue,
  createClient,
  isKafkaError,
  unusedProperties,
  type Client,
  type ClientEnvironment,
  type Incident,
  type KafkaError,
} from '../../client/index.ts';
import type { Properties } from '../../config/index.ts';
import type { RegistryClient } from '../../schemas/serde/index.ts';
import type { MetadataResponse } from '../../wire/messages/index.ts';
import { Output } from '../output/output.ts';
import { checkDefaultCluster } from '../../project/index.ts';
import { BOOTSTRAP, readConnection, type Connection, type ConnectionOptions } from './connection.ts';
import { registryOf, registryPlace, type RegistryPlace } from './registry.ts';

export interface SessionOptions extends ConnectionOptions {
  readonly json?: boolean;
  /** Whether the command cannot change the cluster. */
  readonly onlyReads?: boolean;
}

const CLIENT_DEFAULTS = { timeoutMs: 30_000, failsFast: true } as const;
/** The exit code of a program that Ctrl-C has ended. */
const INTERRUPTED = 130;

/** One run of a command: its output, and its connections, which open on first use. */
export class Session {
  readonly terminal: Terminal;
  readonly output: Output;
  readonly progress: Progress;
  environment: ClientEnvironment;
  readonly #options: SessionOptions;
  readonly #stopping = new AbortController();
  /** The error codes of the delays that have a note. */
  readonly #notedDelays = new Set<number>();
  #properties: Promise<Properties> | undefined;
  #clusterId: string | undefined;
  #client: Client | undefined;
  #registryPlace: RegistryPlace | undefined;

  constructor(terminal: Terminal, options: SessionOptions) {
    this.terminal = terminal;
    this.#options = options;
    this.output = new Output(terminal, options.json ?? false, () => this.#stopping.abort());
    this.progress = new Progress(terminal.stderr, systemClock);
    this.environment = { fs: diskFileSystem, clock: systemClock, random: systemRandom, environment: terminal.env };
  }

  /** The client properties in Java's spelling. */
  properties(): Promise<Properties> {
    return (this.#properties ??= this.#chooseProperties());
  }

  async client(): Promise<Client> {
    const properties = await this.properties();
    const defaults = { ...CLIENT_DEFAULTS, onDelay: this.#noteDelay, clusterId: this.#clusterId };
    return (this.#client ??= await createClient(properties, this.environment, defaults));
  }

  async registry(timeoutMs?: number): Promise<RegistryClient> {
    return registryOf(await this.properties(), this.environment, await this.registryPlace(), timeoutMs);
  }

  async registryPlace(): Promise<RegistryPlace> {
    const properties = await this.properties();
    return (this.#registryPlace ??= registryPlace(properties, () => this.client()));
  }

  /** Reads a whole file, or stdin for `-`. */
  async readText(path: string): Promise<string> {
    const { fs } = this.environment;
    return decodeTextFile(
      path === '-' ? await buffer(this.terminal.stdin) : fs.readFile(resolve(this.terminal.cwd(), path)),
      path === '-' ? 'stdin' : path,
    );
  }

  /** For a command that cleans up before it ends. Aborts at Ctrl-C, SIGTERM or a closed stdout; a second signal ends the process. */
  stopSignal(): AbortSignal {
    for (const signal of ['SIGINT', 'SIGTERM'] as const)
      this.terminal.once(signal, () => this.#stopping.abort(INTERRUPTED));
    return this.#stopping.signal;
  }

  /** Sets the exit code if a signal has stopped the work, so that a script does not mistake a partial result for a complete one. */
  reportInterruption(): void {
    if (this.#stopping.signal.reason === INTERRUPTED) this.terminal.exitCode = INTERRUPTED;
  }

  /** The command continues after an incident, but does not end with the exit code 0. */
  readonly report = ({ message }: Incident): void => {
    this.progress.clear();
    this.output.fail(message);
  };

  close(): void {
    this.progress.clear();
    this.#client?.close();
  }

  /** Prints only in a terminal, because a script may treat any text on stderr as a problem. */
  readonly #noteDelay = ({ code, message }: KafkaError): void => {
    if (this.terminal.stderr.isTTY !== true || this.#notedDelays.has(code)) return;
    this.#notedDelays.add(code);
    this.progress.clear();
    this.output.note(`Still trying: ${message}`);
  };

  async #chooseProperties(): Promise<Properties> {
    const connection = await readConnection(this.#options, this.environment, this.terminal.cwd());
    this.#clusterId = connection.clusterId;
    if (connection.variables !== undefined)
      this.environment = { ...this.environment, environment: connection.variables };
    const properties = await this.#announce(connection);
    const { isDefault = false, isFromVariables = false } = connection;
    if (!isDefault && !isFromVariables) return properties;
    const use = {
      addresses: properties.get(BOOTSTRAP) ?? '',
      isChange: this.#options.onlyReads !== true,
      flag: '-b',
      variablesIn: isFromVariables ? this.terminal.cwd() : undefined,
      clusterId: async () => (await this.#metadata(properties))?.clusterId ?? undefined,
    };
    const note = await checkDefaultCluster(use, this.terminal.env);
    if (note !== undefined) this.output.note(note);
    return properties;
  }

  async #announce({ properties, found, currentProfile, note }: Connection): Promise<Properties> {
    if (note !== undefined) this.output.note(note);
    if (currentProfile !== undefined && this.terminal.stderr.isTTY === true)
      this.output.note(`Using profile ${currentProfile}.`);
    const unused = unusedProperties(properties);
    if (unused.length > 0) this.output.note(`These client properties have no effect: ${unused.join(', ')}.`);
    if (found === undefined || (await this.#metadata(properties))) return properties;
    const isOpen = (await this.#metadata(found.without)) !== undefined;
    this.output.note(
      isOpen ? `The broker runs without --secure, so ${found.folder} is not used.` : `Using ${found.folder}.`,
    );
    return isOpen ? found.without : properties;
  }

  /** Undefined without an answer. */
  async #metadata(properties: Properties): Promise<MetadataResponse | undefined> {
    const client = await createClient(properties, this.environment, CLIENT_DEFAULTS);
    const answer = await client.metadata([]).catch(asValue);
    client.close();
    return isKafkaError(answer) ? undefined : answer;
  }
}
