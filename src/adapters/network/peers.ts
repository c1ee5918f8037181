import type { Clock } from '../../base/index.ts';
import type { Address, Connect } from './connect.ts';
import { NodeClient } from './node-client.ts';

export interface PeersOptions {
  /** The address of a broker on the listener between brokers; undefined if the metadata have none. */
  readonly addressOf: (nodeId: number) => Address | undefined;
  readonly clientId: string;
  readonly connect: Connect;
  readonly clock: Clock;
}

/** One client for each other broker. Requests of different kinds use different `Peers`, so that none delays the others. */
export class Peers {
  readonly #options: PeersOptions;
  readonly #clients = new Map<number, NodeClient>();

  constructor(options: PeersOptions) {
    this.#options = options;
  }

  /** The client for a broker at its current address; undefined if it has none. The client of an earlier address is closed. */
  to(nodeId: number): NodeClient | undefined {
    const address = this.#options.addressOf(nodeId);
    const client = this.#clients.get(nodeId);
    if (client !== undefined) {
      if (client.address.host === address?.host && client.address.port === address.port) return client;
      client.close();
      this.#clients.delete(nodeId);
    }
    if (address === undefined) return undefined;
    const { clientId, connect, clock } = this.#options;
    const { host, port } = address;
    const opened = new NodeClient({ host, port, clientId, connect, clock });
    this.#clients.set(nodeId, opened);
    return opened;
  }

  close(): void {
    for (const client of this.#clients.values()) client.close();
    this.#clients.clear();
  }
}
