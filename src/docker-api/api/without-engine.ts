/** The requests that an engine would answer, if there is none: what it is, its networks and its volumes. */
import { availableParallelism, totalmem } from 'node:os';
import * as v from 'valibot';
import { isoTime, systemClock } from '../../base/index.ts';
import { hasLabel, newId } from '../hosted/container.ts';
import { DockerError } from '../hosted/docker-error.ts';
import { signalOf } from '../hosted/signals.ts';
import { API_VERSION, type Exchange } from './exchange.ts';
import { GATEWAY, matchesName } from './inspection.ts';

export interface DockerNetwork {
  readonly Id: string;
  readonly Name: string;
  readonly Labels: Readonly<Record<string, string>>;
}

/** The release of Docker that has `API_VERSION`, which libraries compare with the lowest that they need. */
const VERSION = '28.3.0';
const NEW_NETWORK = v.object({ Name: v.string(), Labels: v.nullish(v.record(v.string(), v.string()), {}) });

const NEW_VOLUME = v.object({ Name: v.nullish(v.string(), ''), Labels: NEW_NETWORK.entries.Labels });

const networkOf = ({ Name, Labels }: Omit<DockerNetwork, 'Id'>): DockerNetwork & Record<string, unknown> => ({
  Name,
  Id: newId(),
  Created: isoTime(systemClock.now()),
  Scope: 'local',
  Driver: 'bridge',
  EnableIPv6: false,
  IPAM: { Driver: 'default', Options: null, Config: [{ Subnet: '127.0.0.0/8', Gateway: GATEWAY }] },
  Internal: false,
  Attachable: false,
  Ingress: false,
  ConfigFrom: { Network: '' },
  ConfigOnly: false,
  Containers: {},
  Options: {},
  Labels,
});

export class WithoutEngine {
  readonly reason: string;
  readonly #networks = new Set(['bridge', 'host', 'none'].map((Name) => networkOf({ Name, Labels: {} })));
  /** No container stores anything in them. */
  readonly #volumes = new Map<string, Omit<DockerNetwork, 'Id'>>();

  constructor(reason: string) {
    this.reason = reason;
  }

  network(name: string): DockerNetwork | undefined {
    return this.#networks.values().find(({ Id, Name }) => Name === name || (name.length >= 12 && Id.startsWith(name)));
  }

  /** Rejects with DockerError. */
  async serve(exchange: Exchange): Promise<void> {
    const { line, request } = exchange;
    const [, kind, name = ''] = /^\/(\w+)\/([^/]+)/.exec(exchange.path) ?? [];
    const Arch = process.arch === 'x64' ? 'amd64' : process.arch;
    const passes = ({ Id = '', Name, Labels }: Omit<DockerNetwork, 'Id'> & { readonly Id?: string }): boolean =>
      exchange.passes({
        id: (wanted) => Id.startsWith(wanted),
        name: (wanted) => matchesName(Name, wanted),
        label: (wanted) => hasLabel(Labels, wanted),
      });
    switch (line.replace(/\/$/, '')) {
      case 'HEAD /_ping':
      case 'GET /_ping':
        return exchange.send(200, Buffer.from('OK'), { 'Content-Type': 'text/plain; charset=utf-8' });
      case 'GET /version':
        return exchange.send(200, {
          Platform: { Name: 'Ottla' },
          Components: [],
          Version: VERSION,
          ApiVersion: API_VERSION,
          MinAPIVersion: '1.24',
          Os: 'linux',
          Arch,
          KernelVersion: '',
          GitCommit: '',
          GoVersion: '',
        });
      case 'GET /info':
        return exchange.send(200, {
          ID: 'ottla',
          Name: 'ottla',
          OperatingSystem: 'Ottla',
          OSType: 'linux',
          Architecture: Arch,
          Driver: 'ottla',
          ServerVersion: VERSION,
          NCPU: availableParallelism(),
          MemTotal: totalmem(),
          Labels: [],
          Runtimes: {},
          IndexServerAddress: 'https://index.docker.io/v1/',
          SecurityOptions: [],
          Swarm: { LocalNodeState: 'inactive' },
        });
      case 'GET /images/json':
        return exchange.send(200, []);
      case 'GET /volumes':
        return exchange.send(200, { Volumes: [...this.#volumes.values()].filter(passes), Warnings: null });
      case 'POST /volumes/create': {
        const { Name, Labels } = await exchange.json(NEW_VOLUME);
        const volume = {
          Name: Name || newId(),
          Labels,
          Driver: 'local',
          Mountpoint: '',
          Scope: 'local',
          Options: null,
        };
        return exchange.send(201, this.#volumes.getOrInsert(volume.Name, volume));
      }
      case `GET /volumes/${name}`:
      case `DELETE /volumes/${name}`: {
        const volume = this.#volumes.get(name);
        if (volume === undefined && !exchange.has('force')) throw new DockerError(404, `get ${name}: no such volume`);
        if (request.method === 'GET') return exchange.send(200, volume);
        this.#volumes.delete(name);
        return exchange.send(204);
      }
      case 'GET /networks':
        return exchange.send(200, [...this.#networks].filter(passes));
      case 'POST /networks/create': {
        const network = networkOf(await exchange.json(NEW_NETWORK));
        if (this.network(network.Name)) throw new DockerError(409, `network with name ${network.Name} already exists`);
        this.#networks.add(network);
        return exchange.send(201, { Id: network.Id, Warning: '' });
      }
      case `GET /networks/${name}`:
      case `DELETE /networks/${name}`: {
        const network = this.network(name);
        if (network === undefined) throw new DockerError(404, `network ${name} not found`);
        if (request.method === 'GET') return exchange.send(200, network);
        this.#networks.delete(network);
        return exchange.send(204);
      }
    }
    // Docker checks the signal first.
    if (line.endsWith('/kill')) signalOf(exchange.query.get('signal') || 'KILL');
    if (/^(containers|exec)$/.test(kind ?? '') && name !== 'prune')
      throw new DockerError(404, `No such container: ${name}`);
    throw new DockerError(501, `${line} needs Docker, and ${this.reason}`);
  }
}
