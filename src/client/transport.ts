import type { Clock } from '../base/index.ts';
import type { Principal } from '../metadata/index.ts';
import { NodeClient, NodeUnavailableError, type Address, type Connect } from '../adapters/network/index.ts';
import { WireError, type Infer, type Input, type Message, type MessagePair } from '../wire/index.ts';
import { ApiVersions, Fetch } from '../wire/messages/index.ts';

export interface BrokerAddress extends Address {
  /** -1 for a bootstrap server. */
  readonly nodeId: number;
}

export const addressKey = ({ host, port }: Address): string => `${host}:${port}`;

/** A connection to one broker that reopens itself. Rejects with NodeUnavailableError. */
export type Channel = Pick<NodeClient, 'send' | 'versionOf' | 'close'>;

/** The way in which a client reaches brokers. */
export interface Transport {
  /** Whether the nodes are controllers (KIP-919). The client then treats them as its brokers, and knows no topics. */
  readonly reachesControllers?: boolean;
  /** The brokers that the client asks for the others. */
  bootstrap(): readonly BrokerAddress[];
  open(to: BrokerAddress, client: { readonly clientId: string; readonly clock: Clock }): Channel;
}

/** Reaches brokers over connections. TLS and SASL are part of `connect`. Without `role`, the client is part of a broker. */
export const networkTransport = (bootstrap: readonly Address[], connect: Connect, role?: 'client'): Transport => ({
  bootstrap: () => bootstrap.map((address) => ({ ...address, nodeId: -1 })),
  open: ({ host, port }, { clientId, clock }) => new NodeClient({ host, port, clientId, connect, clock, role }),
});

/** A broker in this process. */
export interface LocalBroker {
  readonly nodeId: number;
  readonly request: <Q extends Message, P extends Message>(
    api: MessagePair<Q, P>,
    body: Input<Q>,
    options: {
      readonly version?: number;
      readonly clientId: string;
      readonly principal: Principal;
      /** Requests with the same signal share a connection, which closes with it. */
      readonly closing?: AbortSignal | undefined;
    },
  ) => Promise<Infer<P>>;
}

/**
 * Reaches brokers of this process without sockets. ACLs apply to `principal`.
 * @param running returns the brokers that run at the moment
 */
export const inProcessTransport = (running: () => readonly LocalBroker[], principal: Principal): Transport => ({
  bootstrap: () => running().map(({ nodeId }) => ({ nodeId, host: 'in-process', port: nodeId })),
  open: ({ nodeId }, { clientId, clock }) => new LocalChannel({ running, nodeId, principal, clientId, clock }),
});

/** What code inside a broker needs to reach the cluster. */
export interface BrokerAccess {
  /** Its responses must have the addresses of the listener between brokers. */
  readonly local: LocalBroker;
  readonly principal: Principal;
  readonly connect: Connect;
}

/** Reaches the local broker in this process, and the others over the network. A transport is returned as it is. */
export function brokerTransport(access: BrokerAccess | Transport): Transport {
  if (!('local' in access)) return access;
  const { local, principal, connect } = access;
  const [own, others] = [inProcessTransport(() => [local], principal), networkTransport([], connect)];
  return { ...own, open: (to, client) => (to.nodeId === local.nodeId ? own : others).open(to, client) };
}

interface LocalChannelOptions {
  readonly running: () => readonly LocalBroker[];
  readonly nodeId: number;
  readonly principal: Principal;
  readonly clientId: string;
  readonly clock: Clock;
}

/** Time between two checks that the broker of a waiting request still runs, ms. A stopped broker never answers. */
const CHECK_MS = 100;

class LocalChannel implements Channel {
  readonly #options: LocalChannelOptions;
  readonly #waiting = new Set<(error: Error) => void>();
  #versions: ReadonlyMap<number, number> | undefined;
  /** A broker knows where a consumer began only while the connection of its fetches is open. */
  #fetching: AbortController | undefined;

  constructor(options: LocalChannelOptions) {
    this.#options = options;
  }

  readonly send: Channel['send'] = (api, body, { timeoutMs, version }) =>
    new Promise((answered, failed) => {
      const { nodeId, clientId, principal, clock } = this.#options;
      const request = this.#broker()?.request;
      if (request === undefined) throw new NodeUnavailableError('no connection', `broker ${nodeId} is not running`);
      const end = clock.elapsed() + timeoutMs;
      const finish = (): void => {
        timer.cancel();
        this.#waiting.delete(fail);
      };
      const fail = (error: Error): void => {
        finish();
        failed(error);
      };
      const check = (): void => {
        if (this.#broker()?.request !== request) fail(new NodeUnavailableError('closed', `broker ${nodeId} stopped`));
        else if (clock.elapsed() < end) timer = clock.after(CHECK_MS, check);
        else fail(new NodeUnavailableError('timed out', `broker ${nodeId} did not answer ${api.request.name} in time`));
      };
      let timer = clock.after(CHECK_MS, check);
      this.#waiting.add(fail);
      const isFetch = api.request.apiKey === Fetch.request.apiKey;
      const closing = isFetch ? (this.#fetching ??= new AbortController()).signal : undefined;
      request(api, body, { clientId, principal, closing, ...(version !== undefined && { version }) })
        .then(answered)
        .then(finish, (error: Error) =>
          // Over the network, the broker would close the connection.
          fail(error instanceof WireError ? error : new NodeUnavailableError('closed', error.message, error)),
        );
    });

  readonly versionOf: Channel['versionOf'] = async ({ request }, options) => {
    if (this.#versions === undefined) {
      const software = { clientSoftwareName: 'ottla', clientSoftwareVersion: 'broker' };
      const { apiKeys } = await this.send(ApiVersions, software, options);
      this.#versions = new Map(apiKeys.map(({ apiKey, maxVersion }) => [apiKey, maxVersion]));
    }
    const version = this.#versions.get(request.apiKey);
    if (version !== undefined) return version;
    throw new NodeUnavailableError('no common version', `${request.name}: the broker does not support it`);
  };

  close(): void {
    for (const fail of this.#waiting) fail(new NodeUnavailableError('closed', 'the client was closed'));
    this.#fetching?.abort();
    this.#fetching = undefined;
  }

  #broker(): LocalBroker | undefined {
    return this.#options.running().find(({ nodeId }) => nodeId === this.#options.nodeId);
  }
}
