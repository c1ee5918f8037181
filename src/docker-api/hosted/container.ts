/** A container that runs in this process: its state, its files and its ports. */
import { EventEmitter } from 'node:events';
import { posix } from 'node:path';
import type { InMemoryFs } from 'just-bash/browser';
import { isLoopback, systemClock, systemRandom } from '../../base/index.ts';
import type { Address } from '../../adapters/network/index.ts';
import type { ContainerSpec, loadInterpreter, Mount } from '../../containers/container/index.ts';
import { filledLines, imageOf, type Image, type LineValues, type Role } from '../../containers/image/index.ts';
import { ContainerLog } from './container-log.ts';
import { specOf, type Creation } from './creation.ts';
import { imageFiles } from './image-files.ts';
import { WaitingPorts } from './waiting-ports.ts';

/** What a program of the container keeps open. */
export interface Server {
  /** @param graceMs the time before it is killed */
  stop(graceMs: number): Promise<void>;
  /** Only a broker can be paused. */
  setPaused?(isPaused: boolean): void;
}

export interface Endpoint {
  readonly id: string;
  readonly aliases: readonly string[];
}

/** As the API shows it. */
export interface Health {
  readonly Status: 'starting' | 'healthy' | 'unhealthy';
  readonly FailingStreak: number;
  readonly Log: readonly {
    readonly Start: string;
    readonly End: string;
    readonly ExitCode: number;
    readonly Output: string;
  }[];
}

export const STARTING: Health = { Status: 'starting', FailingStreak: 0, Log: [] };

export type Interpreter = Awaited<ReturnType<typeof loadInterpreter>>;

/** Addresses for documentation (RFC 5737), at which no client can reach a broker of the host by mistake. */
const ADDRESSES = Array.from({ length: 254 }, (_, at) => `192.0.2.${at + 1}`);
/** `ottla-switch` finds the control API of a ready broker in this label. */
export const CONTROL_LABEL = 'org.ottla.control-url';
/** Files that the interpreter and Ottla write. */
const NOT_OF_USER = /^\/((usr\/)?bin|dev|proc)\//;

export const newId = (): string => systemRandom.bytes(32).toString('hex');

export const hasLabel = (labels: Readonly<Record<string, string>>, wanted: string): boolean =>
  Object.entries(labels).some(([name, value]) => wanted === name || wanted === `${name}=${value}`);

/** `changed`: its files or ports. `idle`: its main command sleeps or has ended. */
export class HostedContainer extends EventEmitter<Record<'changed' | 'idle' | 'exited' | 'removed', []>> {
  readonly id = newId();
  readonly createdMs = systemClock.now();
  readonly creation: Creation;
  readonly image: Image;
  readonly role: Role;
  /** Its IP address, which only the other hosted containers can reach. */
  readonly address: string;
  readonly labels: Record<string, string>;
  readonly log = new ContainerLog();
  readonly files: InMemoryFs;
  /** By their names. */
  readonly networks = new Map<string, Endpoint>();
  /** The ports that listen, with their ports on the host; undefined for one that only seems to. */
  readonly openPorts = new Map<number, number | undefined>();
  readonly servers: Server[] = [];
  readonly waitingPorts = new WaitingPorts();
  /** Its published ports are known from the first start on. */
  service: ContainerSpec;
  status: 'created' | 'running' | 'paused' | 'exited' = 'created';
  health: Health = STARTING;
  restartCount = 0;
  exitCode = 0;
  startedMs: number | undefined;
  finishedMs: number | undefined;
  /** Whether the latest request for it has copied files into it while it runs. */
  isBeingFilled = false;
  /** Ends the commands of one start. */
  life = new AbortController();
  zooKeeperPort: number | undefined;
  /** The files and folders that were copied into it, or that its programs have written. */
  readonly #written = new Set<string>();
  /** The other containers of the run. */
  readonly #all: ReadonlySet<HostedContainer>;

  /** Throws DockerError. */
  constructor(
    creation: Creation,
    { name, image }: { readonly name: string; readonly image: string },
    all: ReadonlySet<HostedContainer>,
    { containerFiles }: Interpreter,
  ) {
    super();
    this.setMaxListeners(0).log.setMaxListeners(0);
    this.creation = creation;
    this.image = imageOf(image);
    this.role = this.image.role;
    this.address = ADDRESSES.find((free) => all.values().every(({ address }) => address !== free)) ?? '';
    this.labels = { ...creation.Labels };
    this.service = specOf(creation, this.id, name || `ottla_${this.id.slice(0, 12)}`, image);
    this.#all = all;
    this.files = containerFiles(this.withImage, { onWrite: (path) => this.#written.add(path) });
    this.portsChanged();
  }

  get isRunning(): boolean {
    return this.status === 'running' || this.status === 'paused';
  }

  /** The service as its scripts see it. */
  get withImage(): ContainerSpec {
    return { ...this.service, mounts: new Map([...imageFiles(this.role), ...this.service.mounts]) };
  }

  /** Those under which other containers of its networks know it, in lower case. */
  get names(): string[] {
    const aliases = [...this.networks.values()].flatMap((each) => each.aliases);
    return [this.service.name, this.service.hostname ?? '', this.id.slice(0, 12), ...aliases].map((each) =>
      each.toLowerCase(),
    );
  }

  /** Itself, and those that share a network of the user with it. */
  get neighbours(): HostedContainer[] {
    const shares = (other: HostedContainer): boolean =>
      this.networks.keys().some((name) => name !== 'bridge' && other.networks.has(name));
    return [this, ...[...this.#all].filter((other) => other !== this && shares(other))];
  }

  /** The container that a program in this one reaches under a name. */
  at(host: string): HostedContainer | undefined {
    const extra = this.creation.HostConfig.ExtraHosts.map((each) => each.split(/[:=](.*)/)).find(
      ([each]) => each === host,
    );
    const name = (extra?.[1] ?? host).toLowerCase();
    if (isLoopback(name) || ['', '0.0.0.0'].includes(name)) return this;
    if (ADDRESSES.includes(name)) return this.#all.values().find(({ address }) => address === name);
    // A link is `name:alias`, and each part can be a path.
    const links = this.creation.HostConfig.Links.map((link) => link.split(':').map((each) => posix.basename(each)));
    const [linked] = links.find((each) => each.at(-1) === name) ?? [];
    return linked === undefined
      ? this.neighbours.find((each) => each.names.includes(name))
      : [...this.#all].find((each) => each.service.name === linked);
  }

  /** The container at an address, which can also be a port that it publishes on the host. */
  behind({ host, port }: Address): HostedContainer | undefined {
    const isOfHost =
      host.endsWith('.internal') ||
      this.creation.HostConfig.ExtraHosts.includes(`${host}:host-gateway`) ||
      (this.service.networkMode === 'host' && this.at(host) === this);
    return isOfHost ? this.#all.values().find((each) => each.publishes(port)) : this.at(host);
  }

  /** Whether its creation has this port, and not only its image. */
  namesPort(target: number): boolean {
    const { ExposedPorts, HostConfig } = this.creation;
    return Object.keys({ ...ExposedPorts, ...HostConfig.PortBindings }).some((name) => parseInt(name) === target);
  }

  publishes(port: number): boolean {
    const { networkMode, ports } = this.service;
    return networkMode === 'host' ? this.openPorts.has(port) : ports.some((each) => each.port === port);
  }

  /** Writes to the log as the server of its image does. */
  print(text: string): void {
    this.log.print(text, this.image.logStream);
  }

  printStart(values: LineValues, lines = this.image.startLines ?? []): void {
    this.print(
      ['For tools that wait for the log of this image, Ottla prints:', ...filledLines(lines, values), ''].join('\n'),
    );
  }

  /** Writes the table in which waits look for a port (proc_net(5)); 0A is the state LISTEN. */
  portsChanged(): void {
    const rows = [...this.openPorts.keys()].map(
      (port, at) => `   ${at}: 00000000:${port.toString(16).toUpperCase().padStart(4, '0')} 00000000:0000 0A\n`,
    );
    this.files.writeFileSync('/proc/net/tcp', `  sl  local_address rem_address   st\n${rows.join('')}`, 'utf8');
    this.emit('changed');
  }

  /** The service with the files that were copied into the container, or that its scripts have written. */
  async withFiles(): Promise<ContainerSpec> {
    const mounts = new Map<string, Mount>(this.service.mounts);
    const isWritten = (path: string): boolean =>
      this.#written.has(path) || (path !== '/' && isWritten(posix.dirname(path)));
    for (const path of this.files.getAllPaths().filter((each) => !NOT_OF_USER.test(each) && isWritten(each))) {
      if ((await this.files.stat(path).catch(() => undefined))?.isFile !== true) continue;
      const { buffer, byteOffset, length } = await this.files.readFileBuffer(path);
      mounts.set(path, { content: Buffer.from(buffer, byteOffset, length) });
    }
    return { ...this.service, aliases: this.names, mounts };
  }
}
