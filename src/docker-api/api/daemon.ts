/** Decides for each request of the Docker Engine API whether Ottla or the user's engine answers it. */
import * as v from 'valibot';
import { isLoopback } from '../../base/index.ts';
import { hostsIn } from '../../containers/container/index.ts';
import {
  countsAs,
  dockerAdvice,
  FOR_DOCKER,
  imageOf,
  partsOf,
  releaseOf,
  type Role,
} from '../../containers/image/index.ts';
import { surroundingRun } from '../../launch/index.ts';
import type { StartOptions } from '../../settings/index.ts';
import type { Endpoint, HostedContainer } from '../hosted/container.ts';
import { CREATION, ENDPOINT, variablesOf, wordsOf, type Creation } from '../hosted/creation.ts';
import { DockerError } from '../hosted/docker-error.ts';
import type { Lifecycle } from '../hosted/lifecycle.ts';
import { brokersOfRegistry } from '../hosted/registry.ts';
import type { Summary } from '../hosted/summary.ts';
import { ContainerRoutes } from './container-routes.ts';
import { Engine } from './engine.ts';
import type { Exchange } from './exchange.ts';
import { filtersOf, imageInspectionOf, listEntryOf } from './inspection.ts';
import type { DockerNetwork, WithoutEngine } from './without-engine.ts';

export interface DaemonOptions extends Pick<StartOptions, 'images' | 'as'> {
  readonly lifecycle: Lifecycle;
  readonly summary: Summary;
  readonly engine: Engine | WithoutEngine;
  /** The path of Ottla's socket. */
  readonly socket: string;
  /** Ottla's image in the engine. */
  readonly kafkaImage: string;
}

/** A container that Ottla has passed to the engine. */
interface Forwarded {
  readonly image: string;
  readonly name: string;
  readonly networks: Map<string, Endpoint>;
  /** Its variables and its command. */
  readonly words: readonly string[];
  /** Whether it has AutoRemove. */
  readonly isTemporary: boolean;
}

interface Inspection {
  readonly Config?: { readonly Image?: string };
  readonly NetworkSettings?: { readonly Ports?: Record<string, { HostPort: string }[] | null> | null };
}

/** Ryuk removes containers of the engine without a request to this process. */
const MAX_FORWARDED = 1_000;
const NAME = /^[a-zA-Z0-9][\w.-]*$/;
const CONNECTION = v.object({ Container: v.string(), EndpointConfig: ENDPOINT });
const isOfUser = (network: string): boolean => !/^(default|bridge|host|none|)$/.test(network);

export class Daemon {
  readonly #options: DaemonOptions;
  readonly #engine: Engine | undefined;
  readonly #routes: ContainerRoutes;
  /** By their ids. */
  readonly #forwarded = new Map<string, Forwarded>();

  constructor(options: DaemonOptions) {
    this.#options = options;
    this.#engine = options.engine instanceof Engine ? options.engine : undefined;
    this.#routes = new ContainerRoutes(options.lifecycle);
  }

  /** Rejects with DockerError. */
  async serve(exchange: Exchange): Promise<void> {
    const { line, path, query } = exchange;
    const [, kind, name = '', action = ''] = /^\/(containers|exec|networks)\/([^/]+)\/?(.*)/.exec(path) ?? [];
    if (line === 'POST /containers/create') return this.#create(exchange);
    if (line === 'GET /containers/json') return this.#list(exchange);
    if (kind === 'exec' && this.#routes.hasExec(name)) return this.#routes.serveExec(exchange, name, action);
    if (kind === 'containers') return this.#serveContainer(exchange, name, action);
    if (kind === 'networks' && action.endsWith('connect')) return this.#connect(exchange, name, action === 'connect');
    if (line.startsWith('DELETE /volumes/')) this.#options.lifecycle.forgetVolume(path.slice('/volumes/'.length));
    const isPull = line === 'POST /images/create';
    const image = isPull ? query.get('fromImage') : /^GET \/images\/(.+)\/json$/.exec(line)?.[1];
    if (image && this.#roleOf(image) !== undefined)
      return exchange.send(
        200,
        isPull
          ? { status: `Status: Image is up to date for ${image}` }
          : imageInspectionOf(image, imageOf(this.#countsAs(image))),
      );
    if (image && this.#engine === undefined)
      throw isPull ? this.#withoutEngine(image) : new DockerError(404, `No such image: ${image}`);
    return this.#pass(exchange);
  }

  #pass(exchange: Exchange): Promise<void> {
    const { engine } = this.#options;
    return engine instanceof Engine ? engine.forward(exchange) : engine.serve(exchange);
  }

  #withoutEngine(image: string): DockerError {
    const { reason } = this.#options.engine as WithoutEngine;
    if (this.#countsAs(image) === FOR_DOCKER)
      return new DockerError(501, `the setting images leaves ${image} to Docker, but ${reason}`);
    return new DockerError(
      501,
      `${image} is no image that Ottla replaces, and ${reason}. If it is a Kafka under another name, say which with --images`,
    );
  }

  #find(name: string): HostedContainer | undefined {
    const all = this.#options.lifecycle.all.values();
    return all.find(({ id, service }) => service.name === name || (name.length >= 12 && id.startsWith(name)));
  }

  #findForwarded(name: string): Forwarded | undefined {
    return this.#forwarded.entries().find(([id, each]) => id.startsWith(name) || each.name === name)?.[1];
  }

  #countsAs(image: string): string {
    return countsAs(image, this.#options.images);
  }

  /** Undefined for an image that the engine runs. */
  #roleOf(name: string): Role | undefined {
    const image = this.#countsAs(name);
    const { role, isGeneral } = imageOf(image);
    if (this.#engine !== undefined && (role === 'ryuk' || isGeneral === true)) return undefined;
    return role === 'other' || role === 'proxy' || partsOf(image).repository.endsWith('ottla') ? undefined : role;
  }

  async #network(name: string): Promise<DockerNetwork> {
    const { engine } = this.#options;
    const found =
      engine instanceof Engine
        ? await engine.get<DockerNetwork>(`/networks/${encodeURIComponent(name)}`)
        : engine.network(name);
    if (found === undefined) throw new DockerError(404, `network ${name} not found`);
    return found;
  }

  async #endpointsOf({ HostConfig, NetworkingConfig: { EndpointsConfig } }: Creation): Promise<Map<string, Endpoint>> {
    const endpoints = new Map<string, Endpoint>();
    for (const name of [HostConfig.NetworkMode, ...Object.keys(EndpointsConfig)].filter(isOfUser)) {
      const { Id, Name } = await this.#network(name);
      endpoints.set(Name, { id: Id, aliases: EndpointsConfig[name]?.Aliases ?? [] });
    }
    return endpoints;
  }

  async #create(exchange: Exchange): Promise<void> {
    const { lifecycle } = this.#options;
    const creation = await exchange.json(CREATION);
    const name = exchange.query.get('name')?.replace(/^\//, '') ?? '';
    const role = this.#roleOf(creation.Image);
    const staysHere = role !== undefined && !(await this.#needsEngine(creation, role));
    if (!staysHere && this.#engine === undefined) throw this.#withoutEngine(creation.Image);
    const networks = staysHere ? await this.#endpointsOf(creation) : undefined;
    const other = this.#find(name);
    if (other !== undefined)
      throw new DockerError(
        409,
        `Conflict. The container name "/${name}" is already in use by container "${other.id}". You have to remove (or rename) that container to be able to reuse that name.`,
      );
    if (role === undefined || networks === undefined) return this.#createInEngine(exchange, creation, name, role);
    if (name !== '' && !NAME.test(name)) throw new DockerError(400, `Invalid container name (${name})`);
    const container = lifecycle.create(creation, name, this.#countsAs(creation.Image));
    const usual = creation.HostConfig.NetworkMode === 'host' ? 'host' : 'bridge';
    for (const [network, endpoint] of networks.size > 0 ? networks : [[usual, { id: '', aliases: [] }] as const])
      container.networks.set(network, endpoint);
    exchange.send(201, { Id: container.id, Warnings: [] });
  }

  /** A container of the engine cannot reach the host's loopback. So a Kafka for other containers gets Ottla's image if the engine has it. */
  async #needsEngine(creation: Creation, role: Role): Promise<boolean> {
    if (this.#engine === undefined || role === 'redpanda') return false;
    const environment = variablesOf(creation.Env);
    if (role === 'registry') {
      const names = [...this.#forwarded.values()].flatMap(({ name, networks }) => [
        name,
        ...[...networks.values()].flatMap((each) => each.aliases),
      ]);
      const all = [...this.#options.lifecycle.all];
      return brokersOfRegistry({ environment }).some(({ host, port }) =>
        host.endsWith('.internal')
          ? !all.some((each) => each.publishes(port))
          : names.some((each) => each.toLowerCase() === host),
      );
    }
    // Node's library connects a container with aliases to its network only after the creation.
    const namesOthers = Object.entries(environment).some(
      ([name, value]) =>
        /^KAFKA_(CFG_)?(ADVERTISED_LISTENERS|ZOOKEEPER_CONNECT)$/.test(name) &&
        hostsIn(value).some((host) => host !== '' && !isLoopback(host)),
    );
    const networks = [creation.HostConfig.NetworkMode, ...Object.keys(creation.NetworkingConfig.EndpointsConfig)];
    const isShared = role === 'zookeeper' || namesOthers || networks.some(isOfUser);
    return isShared && (await this.#engine.ask('GET', `/images/${this.#options.kafkaImage}/json`)) !== undefined;
  }

  async #createInEngine(exchange: Exchange, creation: Creation, name: string, role: Role | undefined): Promise<void> {
    const { socket, kafkaImage, summary } = this.#options;
    const engine = this.#engine as Engine;
    const image = creation.Image;
    const text = String(exchange.body);
    // Ryuk, for one, mounts the socket that its library uses.
    if (text.includes(socket)) exchange.body = Buffer.from(text.replaceAll(socket, engine.socket));
    if (role === 'kafka') {
      const environment = variablesOf(creation.Env);
      const hasZooKeeper = Object.keys(environment).some((each) => each.endsWith('ZOOKEEPER_CONNECT'));
      const release =
        environment['OTTLA_AS'] ??
        this.#options.as ??
        surroundingRun()?.as ??
        releaseOf({ image: this.#countsAs(image), environment }, hasZooKeeper).release;
      const replaced = { Image: kafkaImage, Env: [...creation.Env, `OTTLA_AS=${release}`] };
      exchange.body = Buffer.from(JSON.stringify({ ...(JSON.parse(String(exchange.body)) as object), ...replaced }));
    } else if (role !== undefined && (await engine.ask('GET', `/images/${image}/json`)) === undefined)
      // The library was told that the image is there.
      await engine.ask(
        'POST',
        `/images/create?fromImage=${encodeURIComponent(partsOf(image).tag || image.includes('@') ? image : `${image}:latest`)}`,
      );
    return engine.forward<{ Id: string }>(exchange, async ({ Id }) => {
      const words = [...creation.Env, ...wordsOf(creation.Entrypoint), ...wordsOf(creation.Cmd)];
      const networks = await this.#endpointsOf(creation).catch(() => new Map<string, Endpoint>());
      this.#forwarded.set(Id, { image, name, words, networks, isTemporary: creation.HostConfig.AutoRemove });
      if (this.#forwarded.size > MAX_FORWARDED) this.#forwarded.delete(this.#forwarded.keys().next().value ?? '');
      if (imageOf(image).role !== 'ryuk') summary.forwarded(role === 'kafka' ? `${image} as ${kafkaImage}` : image);
      return undefined;
    });
  }

  async #serveContainer(exchange: Exchange, name: string, action: string): Promise<void> {
    const container = this.#find(name);
    const forwarded = this.#findForwarded(name);
    if (container !== undefined) {
      if (action === 'start')
        for (const each of this.#forwarded.values()) this.#checkReach(each, each.words, [container]);
      return this.#routes.serve(exchange, container, action);
    }
    try {
      if (forwarded !== undefined && action === 'start') this.#checkReach(forwarded, forwarded.words);
    } catch (error) {
      // Docker removes such a container after a failed start, and `docker run --rm` waits for the removal.
      if (forwarded?.isTemporary === true) await this.#engine?.ask('DELETE', `/containers/${name}`);
      throw error;
    }
    if (forwarded !== undefined && action === 'exec')
      this.#checkReach(forwarded, wordsOf((await exchange.json(CREATION)).Cmd));
    if (forwarded !== undefined && exchange.request.method === 'DELETE') forwarded.networks.clear();
    if (action !== 'json' || this.#engine === undefined) return this.#pass(exchange);
    const engine = this.#engine;
    return engine.forward<Inspection>(exchange, async (inspection) => {
      const ports = inspection.NetworkSettings?.Ports ?? {};
      const isRyuk = imageOf(inspection.Config?.Image ?? '').role === 'ryuk';
      const bindings = Object.values(ports)
        .flatMap((each) => each ?? [])
        .filter(({ HostPort }) => HostPort);
      if (!isRyuk) return void (await engine.relay(bindings.map(({ HostPort }) => Number(HostPort))));
      const [first] = bindings;
      const tap = first && (await engine.tap(Number(first.HostPort), () => this.#options.lifecycle.newReaper()));
      for (const binding of bindings) binding.HostPort = `${tap}`;
      return inspection;
    });
  }

  /** Throws DockerError if a container of the engine needs one of this process. */
  #checkReach({ image, networks }: Forwarded, words: readonly string[], all = [...this.#options.lifecycle.all]): void {
    const hosts = new Set(words.flatMap((word) => word.toLowerCase().match(/[\w.-]+(?=:\d)/g) ?? []));
    for (const container of all.filter((each) => networks.keys().some((name) => each.networks.has(name)))) {
      const problem = `${image} cannot reach ${container.creation.Image}, which Ottla runs on the host`;
      const advice = dockerAdvice(container.creation.Image);
      if (container.names.some((name) => hosts.has(name))) throw new DockerError(501, `${problem}. ${advice}`);
      this.#options.summary.add(`${problem}, although they share a network. ${advice}`);
    }
  }

  async #connect(exchange: Exchange, network: string, joins: boolean): Promise<void> {
    const { Container: name, EndpointConfig } = await exchange.json(CONNECTION);
    const container = this.#find(name);
    const { Id, Name } = await this.#network(network);
    if (container?.isRunning === true && !joins)
      throw new DockerError(
        501,
        `Ottla cannot disconnect ${container.creation.Image} from a network: pause it instead. ${dockerAdvice(container.creation.Image)}`,
      );
    const { networks } = container ?? this.#findForwarded(name) ?? {};
    if (joins) networks?.set(Name, { id: Id, aliases: EndpointConfig.Aliases });
    else networks?.delete(Name);
    return container === undefined ? this.#pass(exchange) : exchange.send(200);
  }

  async #list(exchange: Exchange): Promise<void> {
    const hasAll = exchange.has('all') || exchange.query.get('filters')?.includes('"status"') === true;
    const own = [...this.#options.lifecycle.all]
      .filter((each) => (hasAll || each.isRunning) && exchange.passes(filtersOf(each)))
      .map(listEntryOf)
      .reverse();
    if (this.#engine === undefined) return exchange.send(200, own);
    return this.#engine.forward<{ Ports?: { PublicPort?: number }[] | null }[]>(exchange, async (others) => {
      // A list without a filter has the containers of other jobs too.
      if (exchange.query.get('filters'))
        await this.#engine?.relay(others.flatMap(({ Ports }) => Ports ?? []).map(({ PublicPort = 0 }) => PublicPort));
      return [...own, ...others];
    });
  }
}
