/** A Docker engine that runs nothing, for the real clients. A container behaves as its label `behaviour` says. */
import { createHash, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';

type Labels = Record<string, string>;
type Kind = 'containers' | 'networks' | 'volumes';

interface Body {
  readonly Name?: string;
  readonly Image?: string;
  readonly Labels?: Labels;
  readonly HostConfig?: object;
  readonly NetworkingConfig?: { readonly EndpointsConfig?: object };
}

interface Item {
  readonly id: string;
  readonly body: Body;
  name: string;
  status: 'created' | 'running' | 'exited';
  startedMs: number;
}

/** The time after which a container is healthy or has ended. */
export const DELAY_MS = 1_500;
const INFO = { ApiVersion: '1.47', Version: '27.5.0', Os: 'linux', OSType: 'linux', Arch: 'amd64', Swarm: {} };

const behaviourOf = ({ body }: Item): string => body.Labels?.['behaviour'] ?? '';
const isDue = ({ startedMs }: Item): boolean => Date.now() - startedMs > DELAY_MS;

/** `healthy` and `unhealthy` have a health check; `exit N` ends with that code. */
function stateOf(item: Item): { Status: string; Running: boolean; ExitCode: number; Health?: object } {
  const [behaviour = '', code = '0'] = behaviourOf(item).split(' ');
  const hasEnded = item.status === 'running' && behaviour === 'exit' && isDue(item);
  const Status = hasEnded ? 'exited' : item.status;
  const Health = behaviour.endsWith('healthy') && { Status: isDue(item) ? behaviour : 'starting' };
  return { Status, Running: Status === 'running', ExitCode: hasEnded ? Number(code) : 0, ...(Health && { Health }) };
}

export class MockEngine {
  readonly items: Record<Kind, Item[]> = { containers: [], networks: [], volumes: [] };
  /** The names of the containers that were removed with their unnamed volumes. */
  readonly removedWithVolumes: string[] = [];
  readonly #server = createServer((request, response) => void this.#answer(request, response));
  readonly #listeners = new Set<ServerResponse>();

  /** Resolves to the value of DOCKER_HOST. */
  async open(): Promise<string> {
    await once(this.#server.listen(0, '127.0.0.1'), 'listening');
    return `tcp://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  close(): void {
    this.#server.close().closeAllConnections();
  }

  /** Such as `postgres:17 running`, sorted. */
  get containers(): string[] {
    return this.items.containers.map((each) => `${each.body.Image} ${stateOf(each).Status}`).sort();
  }

  #describe(kind: Kind, item: Item, isList: boolean): object {
    const { id: Id, name, body } = item;
    if (kind !== 'containers') return { ...body, Id, Containers: {} };
    const networks = this.items.networks.filter((each) => each.name in (body.NetworkingConfig?.EndpointsConfig ?? {}));
    const Networks = Object.fromEntries(networks.map((each) => [each.name, { NetworkID: each.id }]));
    const common = { Id, NetworkSettings: { Networks }, Mounts: [] };
    return isList
      ? { ...common, Names: [`/${name}`], Image: body.Image, Labels: body.Labels, State: stateOf(item).Status }
      : { ...common, Name: `/${name}`, Config: body, HostConfig: body.HostConfig, State: stateOf(item) };
  }

  #list(kind: Kind, query: URLSearchParams): object[] {
    const filters = JSON.parse(query.get('filters') || '{}') as Record<string, object | undefined>;
    const fits = ({ name, body: { Labels = {} } }: Item): boolean =>
      Object.keys(filters['name'] ?? {}).every((part) => name.includes(part)) &&
      Object.keys(filters['label'] ?? {}).every((label) =>
        Object.entries(Labels).some(([key, value]) => label === key || label === `${key}=${value}`),
      );
    return this.items[kind]
      .filter((each) => fits(each) && (kind !== 'containers' || query.has('all') || stateOf(each).Running))
      .map((each) => this.#describe(kind, each, true));
  }

  #announce(item: Item, Action: string): void {
    const Attributes = { ...item.body.Labels, name: item.name, exitCode: `${stateOf(item).ExitCode}` };
    const event = { Type: 'container', Action, Actor: { ID: item.id, Attributes } };
    for (const each of this.#listeners) each.write(`${JSON.stringify(event)}\n`);
  }

  async #answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const body = JSON.parse((await text(request)) || '{}') as Body;
    const { pathname, searchParams: query } = new URL(request.url ?? '', 'http://engine');
    const [first = '', key = '', action] = pathname.replace(/^(\/v[\d.]+)?\//, '').split('/');
    const send = (json?: object, status = json === undefined ? 204 : 200): void =>
      void response
        .writeHead(status, { 'content-type': 'application/json', 'api-version': '1.47' })
        .end(JSON.stringify(json));
    if (first === 'events') return void (this.#listeners.add(response), response.flushHeaders());
    if (first === 'images')
      return send({ ...INFO, Id: createHash('sha256').update(key).digest('hex'), Architecture: 'amd64', Config: {} });
    if (!(first in this.items)) return send(INFO);
    const kind = first as Kind;
    if (key === '' || key === 'json')
      return send(kind === 'volumes' ? { Volumes: this.#list(kind, query) } : this.#list(kind, query));
    if (key === 'create') {
      const id = randomBytes(32).toString('hex');
      this.items[kind].push({ id, body, name: query.get('name') ?? body.Name ?? '', status: 'created', startedMs: 0 });
      return send({ ...body, Id: id }, 201);
    }
    const item = this.items[kind].find(({ id, name }) => id.startsWith(key) || name === key);
    if (item === undefined) return send({ message: 'no such object' }, 404);
    if (action === 'attach') return void response.writeHead(101, { connection: 'Upgrade', upgrade: 'tcp' }).end();
    if (request.method === 'GET') return send(this.#describe(kind, item, false));
    if (request.method === 'DELETE') this.items[kind].splice(this.items[kind].indexOf(item), 1);
    if (request.method === 'DELETE' && /^(1|true)$/.test(query.get('v') ?? '')) this.removedWithVolumes.push(item.name);
    if (action === 'rename') item.name = query.get('name') ?? '';
    if ((action === 'stop' || action === 'kill') && stateOf(item).Running) item.status = 'exited';
    if (action === 'start') {
      Object.assign(item, { status: 'running', startedMs: Date.now() });
      this.#announce(item, 'start');
      if (behaviourOf(item).startsWith('exit')) setTimeout(() => this.#announce(item, 'die'), DELAY_MS + 100);
    }
    send();
  }
}
