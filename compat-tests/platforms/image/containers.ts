/** Containers from Linux namespaces. This process is their host, and must have namespaces of its own, with which they end. */
import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, existsSync, mkdirSync, mkdtempSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { connect, createServer, type AddressInfo, type Server } from 'node:net';
import { dirname, join } from 'node:path';
import { until } from '../../../test/support/until.ts';
import { output, type Image } from './image.ts';

export interface ContainerSpec {
  /** The names under which other containers find it. */
  readonly names: readonly string[];
  readonly hostname?: string | undefined;
  /** Follows the host name in its canonical form. */
  readonly domain?: string;
  readonly env?: Readonly<Record<string, string>>;
  readonly entrypoint?: readonly string[] | undefined;
  readonly command?: readonly string[] | undefined;
  readonly hasReadOnlyRoot?: boolean;
  readonly user?: string | undefined;
  readonly workdir?: string | undefined;
  /** Host port 0 is any free one. */
  readonly ports?: readonly (readonly [host: number, container: number])[];
  /** A source that does not exist is a new volume. */
  readonly mounts?: readonly (readonly [source: string, target: string])[];
}

export interface Result {
  readonly code: number | null;
  readonly text: string;
}

let networks = 0;

/** A bridge, on which containers find each other by name. */
export class Network {
  readonly folder: string;
  isClosed = false;
  readonly #image: Image;
  readonly #number = ++networks;
  readonly #containers: Container[] = [];

  constructor(image: Image, scratch: string) {
    this.#image = image;
    this.folder = mkdtempSync(join(scratch, 'network-'));
    writeFileSync(join(this.folder, 'hosts'), '127.0.0.1 localhost\n');
    const bridge = `bridge${this.#number}`;
    const address = `10.0.${this.#number}.1/24`;
    // Without its own hardware address, a bridge takes that of a container, and is unreachable for a while after that one ends.
    const add = `ip link add name ${bridge} address 02:00:00:00:00:01 up type bridge`;
    output('sh', '-ec', `${add}; ip address add ${address} dev ${bridge}`);
  }

  async run(spec: ContainerSpec): Promise<Container> {
    const number = this.#containers.length + 2;
    const address = `10.0.${this.#number}.${number}`;
    const hostname = spec.hostname ?? `c0ffee${this.#number}x${number}`;
    const container = new Container(this.#image, { ...spec, hostname }, this.folder, address);
    this.#containers.push(container);
    await container.start(`bridge${this.#number}`, `veth${this.#number}x${number}`);
    return container;
  }

  /** Lets containers reach a server of this process under a name. It ends with the process. */
  serve(name: string, port: number, server: Server): void {
    const address = `10.0.${this.#number}.1`;
    appendFileSync(join(this.folder, 'hosts'), `${address} ${name}\n`);
    server.listen(port, address);
  }

  /** Removes the names of a container that has ended. */
  forget({ address }: Container): void {
    const path = join(this.folder, 'hosts');
    const lines = readFileSync(path, 'utf8').split('\n');
    // A line of the same length keeps the file whole for containers that read it meanwhile.
    const text = lines.map((line) => (line.startsWith(`${address} `) ? `#${line.slice(1)}` : line)).join('\n');
    writeFileSync(path, text, { flag: 'r+' });
  }

  logs(): string {
    return this.#containers.map(({ name, log }) => `[${name}] ${log}`).join('\n');
  }

  async close(): Promise<void> {
    this.isClosed = true;
    await Promise.all(this.#containers.map((container) => container.stop('SIGKILL')));
  }
}

export class Container {
  readonly name: string;
  readonly hostname: string;
  readonly address: string;
  /** The published ports by their number in the container. */
  readonly ports = new Map<number, number>();
  readonly ended: Promise<number | null>;
  log = '';
  #hasEnded = false;
  readonly #image: Image;
  readonly #spec: ContainerSpec;
  readonly #root: string;
  readonly #hosts: string;
  readonly #process: ChildProcessWithoutNullStreams;
  readonly #servers: Server[] = [];

  constructor(image: Image, spec: ContainerSpec & { readonly hostname: string }, network: string, address: string) {
    [this.#image, this.#spec, this.address, this.hostname] = [image, spec, address, spec.hostname];
    this.name = spec.names[0] ?? spec.hostname;
    const folder = mkdtempSync(join(network, 'container-'));
    const root = (this.#root = join(folder, 'root'));
    for (const name of ['root', 'upper', 'work']) mkdirSync(join(folder, name));
    const layers = `lowerdir=${image.root},upperdir=${folder}/upper,workdir=${folder}/work`;
    output('mount', '-t', 'overlay', 'overlay', '-o', layers, root);
    this.#hosts = join(network, 'hosts');
    for (const [source, target] of [[this.#hosts, '/etc/hosts'] as const, ...(spec.mounts ?? [])])
      bind(source, join(root, target));
    if (spec.hasReadOnlyRoot === true) output('mount', '-o', 'remount,bind,ro', root);
    const setUp = `hostname ${spec.hostname}; mount -t proc proc ${root}/proc; mount -t tmpfs dev ${root}/dev
      mkdir -m 1777 ${root}/dev/shm; cp -a /dev/null /dev/urandom ${root}/dev; ln -s /proc/self/fd ${root}/dev/fd
      echo; read link; ip link set lo up; ip link set $link up; ip address add ${address}/24 dev $link
      ip route add default via ${address.replace(/\d+$/, '1')}; exec "$@"`;
    const command = spec.command ?? (spec.entrypoint === undefined ? image.command : []);
    const program = this.#inRoot([...(spec.entrypoint ?? image.entrypoint), ...command]);
    const namespaces = ['--net', '--mount', '--uts', '--pid', '--fork'];
    // With a session of its own, a container gets its share of a busy machine, as under an engine.
    this.#process = spawn('unshare', [...namespaces, 'sh', '-ec', setUp, 'sh', ...program], { detached: true });
    for (const stream of [this.#process.stdout, this.#process.stderr])
      stream.on('data', (chunk) => (this.log += String(chunk)));
    this.ended = once(this.#process, 'close').then(([code]) => {
      this.#hasEnded = true;
      for (const server of this.#servers) server.close();
      return code as number | null;
    });
  }

  get hasEnded(): boolean {
    return this.#hasEnded;
  }

  async start(bridge: string, link: string): Promise<void> {
    await this.printed(/\n/);
    const peer = ['peer', 'name', 'eth0', 'netns', String(this.#process.pid)];
    output('ip', 'link', 'add', 'name', link, 'up', 'master', bridge, 'type', 'veth', ...peer);
    const canonical = this.#spec.domain === undefined ? [] : [`${this.hostname}.${this.#spec.domain}`];
    appendFileSync(this.#hosts, `${this.address} ${[...canonical, this.hostname, ...this.#spec.names].join(' ')}\n`);
    for (const [host, port] of this.#spec.ports ?? []) await this.publish(host, port);
    this.#process.stdin.end('eth0\n');
  }

  async publish(host: number, port: number): Promise<void> {
    const server = createServer((outside) => {
      const inside = connect(port, this.address);
      outside.on('error', () => inside.destroy()).pipe(inside);
      inside.on('error', () => outside.destroy()).pipe(outside);
    });
    this.#servers.push(server);
    await once(server.listen(host), 'listening');
    this.ports.set(port, (server.address() as AddressInfo).port);
  }

  /** The command line that runs a program with the container's root, user and variables. */
  #inRoot(program: readonly string[]): string[] {
    const { env, user = this.#image.user, workdir = this.#image.workdir } = this.#spec;
    const variables = Object.entries({ ...this.#image.env, HOSTNAME: this.hostname, ...env });
    const [name = ''] = user.split(':');
    const id = { node: '1000', root: '0' }[name] ?? name;
    const enter = ['unshare', `--root=${this.#root}`, `--wd=${workdir}`, `--setgid=${id}`, `--setuid=${id}`];
    return [...enter, '/usr/bin/env', '-i', ...variables.map((pair) => pair.join('=')), ...program];
  }

  #firstProcess(): string {
    const path = `/proc/${this.#process.pid}/task/${this.#process.pid}/children`;
    return existsSync(path) ? readFileSync(path, 'utf8').trim() : '';
  }

  /** As `docker exec`. Throws if the container has ended. */
  async exec(...program: string[]): Promise<Result> {
    this.#assertRuns();
    const child = spawn('nsenter', ['-t', this.#firstProcess(), '-n', '-m', '-u', '-p', ...this.#inRoot(program)]);
    child.stdin.end();
    let text = '';
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => (text += String(chunk)));
    const [code] = (await once(child, 'close')) as [number | null];
    return { code, text };
  }

  /** As `docker cp`. */
  copy(path: string, content: string | Buffer, mode = 0o644): void {
    writeFileSync(join(this.#root, `${path}.part`), content, { mode });
    output('mv', join(this.#root, `${path}.part`), join(this.#root, path));
  }

  async printed(pattern: RegExp): Promise<void> {
    await until(() => pattern.test(this.log) || this.#assertRuns(), `the log has ${pattern}`, Infinity, 100);
  }

  async healthy(check: readonly string[] = this.#image.healthCheck): Promise<void> {
    // An engine runs the first check after an interval, when the entry point has begun.
    await this.printed(/\S/);
    await until(async () => (await this.exec(...check)).code === 0, 'the container is healthy', Infinity, 100);
  }

  #assertRuns(): false {
    if (this.#hasEnded) throw new Error(`${this.name} has ended: ${this.log.slice(-500)}`);
    return false;
  }

  /** Sends the signal to the first process of the container. Resolves to its exit code. */
  stop(signal: 'SIGTERM' | 'SIGKILL'): Promise<number | null> {
    const first = this.#firstProcess();
    if (first !== '') process.kill(Number(first), signal);
    return this.ended;
  }
}

/** A new volume gets the content, owner and mode of its target, as with Docker. */
function bind(source: string, target: string): void {
  const isFile = existsSync(source) && statSync(source).isFile();
  mkdirSync(isFile ? dirname(target) : target, { recursive: true });
  if (isFile) appendFileSync(target, '');
  else if (!existsSync(source)) output('cp', '-a', target, source);
  output('mount', '--bind', source, target);
}
