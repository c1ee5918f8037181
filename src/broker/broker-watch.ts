/**
 * Fences a broker whose process has ended, before its session expires. All of this must hold:
 *
 * - The broker has no open connection on which it has sent heartbeats to this controller.
 * - Its port refuses connections. The system accepts them for a frozen or overloaded process, and a lost network is silent.
 * - That port was open for this node during the broker's registration. An advertised address may be meant for another network, and
 *   a broker opens its ports only after it is unfenced.
 * - No other broker advertises that address. If all have localhost:9092, the port that answers is this node's own.
 * - No other broker's port refuses connections, and no other broker is away since an early fencing within the last session timeout.
 *   Brokers that seem to end together are more likely behind a proxy that restarts.
 *
 * A broker that is fenced by mistake returns with its next heartbeat.
 */
import { Backoff, isLoopback, sleep, type Clock } from '../base/index.ts';
import type { BrokerConfig } from '../config/index.ts';
import { formatAddress } from '../adapters/http/index.ts';
import type { ControllerRequests, Endpoint, MetadataImage } from '../metadata/index.ts';
import { portState, type Address, type Connect } from '../adapters/network/index.ts';
import { readImitation, type ConnectionContext } from '../server/index.ts';
import { NotCoordinatorError } from '../coordinator/index.ts';

/** The first and the longest pause between attempts to find an open port, and to find it closed. */
const SEARCH_PAUSES_MS = [50, 60_000] as const;
const CHECK_PAUSES_MS = [20, 500] as const;

export interface BrokerWatchOptions {
  readonly config: BrokerConfig;
  /** Without TLS and SASL. */
  readonly connect: Connect;
  readonly clock: Clock;
  /** A broker in this process. */
  readonly nodeId: number;
}

/** One registration of a broker. */
interface Watched {
  readonly id: number;
  readonly epoch: number;
  isFenced: boolean;
  addresses: readonly Address[];
  /** The first of `addresses` that has accepted a connection. */
  open?: Address | undefined;
  /** The connection of the latest heartbeat to the current controller. */
  connection?: ConnectionContext | undefined;
  isProbed?: boolean;
  /** The time of its early fencing on the monotonic clock, until it returns. */
  reportedAtMs?: number | undefined;
}

/** A standby watches too, so that it knows the open ports when it takes over from a node that has died with its broker. */
export class BrokerWatch {
  readonly #options: BrokerWatchOptions;
  readonly #isStrict: boolean;
  readonly #watched = new Map<number, Watched>();
  #brokers: MetadataImage['brokers'] | undefined;
  #controller: ControllerRequests | undefined;

  constructor(options: BrokerWatchOptions) {
    this.#options = options;
    const properties = new Map(options.config.layers.flatMap((layer) => [...layer.properties]));
    this.#isStrict = readImitation(properties).settings.isStrict;
  }

  /** Call it with each new image. */
  update({ brokers }: MetadataImage): void {
    if (brokers === this.#brokers || this.#isStrict) return;
    this.#brokers = brokers;
    for (const { id, epoch } of this.#watched.values()) if (brokers.get(id)?.epoch !== epoch) this.#watched.delete(id);
    const between = this.#options.config.get('inter.broker.listener.name');
    const rank = ({ listener, host }: Endpoint): number => (listener === between ? 0 : isLoopback(host) ? 2 : 1);
    const owners = new Map<string, Set<number>>();
    for (const { id, fenced, endpoints } of brokers.values())
      if (!fenced || id === this.#options.nodeId)
        for (const key of endpoints.map(formatAddress)) owners.set(key, (owners.get(key) ?? new Set<number>()).add(id));
    for (const { id, epoch, fenced, endpoints: all } of brokers.values()) {
      if (id === this.#options.nodeId) continue;
      const endpoints = all.filter((endpoint) => (owners.get(formatAddress(endpoint))?.size ?? 0) <= 1);
      const watched = this.#watched.get(id) ?? { id, epoch, isFenced: fenced, addresses: [] };
      this.#watched.set(id, watched);
      if (watched.isFenced && !fenced) watched.open = watched.reportedAtMs = undefined;
      watched.isFenced = fenced;
      watched.addresses = endpoints.sort((a, b) => rank(a) - rank(b));
      const { open } = watched;
      watched.open = endpoints.find(({ host, port }) => host === open?.host && port === open.port);
      void this.#probe(watched);
    }
  }

  /** This node leads until the returned function is called. */
  lead(controller: ControllerRequests): () => void {
    this.#controller = controller;
    for (const watched of this.#watched.values()) {
      watched.connection = undefined;
      void this.#probe(watched);
    }
    return () => (this.#controller = undefined);
  }

  /** Call it for each heartbeat that the controller has accepted. */
  readonly heartbeat = (brokerId: number, connection: ConnectionContext): void => {
    const watched = this.#watched.get(brokerId);
    if (watched === undefined || watched.connection === connection) return;
    watched.connection = connection;
    if (connection.isClosed) void this.#probe(watched);
    else connection.onClosed(() => void this.#probe(watched));
  };

  close(): void {
    this.#watched.clear();
  }

  /** Searches for an open port, or checks it while the broker has no connection. Ends when neither is needed. */
  async #probe(watched: Watched): Promise<void> {
    if (watched.isProbed === true) return;
    watched.isProbed = true;
    const { clock } = this.#options;
    const searches = new Backoff(...SEARCH_PAUSES_MS);
    const checks = new Backoff(...CHECK_PAUSES_MS);
    while (this.#isActive(watched) && (watched.open === undefined || this.#isSuspect(watched))) {
      if (watched.open === undefined) {
        watched.open = await this.#firstOpen(watched.addresses);
        if (watched.open === undefined) await sleep(clock, searches.nextMs());
      } else if ((await this.#refuses(watched)) && (await this.#isOnlyOneGone(watched))) await this.#report(watched);
      else await sleep(clock, checks.nextMs());
    }
    watched.isProbed = false;
  }

  async #firstOpen(addresses: readonly Address[]): Promise<Address | undefined> {
    const { connect, clock } = this.#options;
    for (const address of addresses) if ((await portState(connect, address, clock)) === 'open') return address;
    return undefined;
  }

  async #refuses({ open }: Watched): Promise<boolean> {
    const { connect, clock } = this.#options;
    return open !== undefined && (await portState(connect, open, clock)) === 'refused';
  }

  async #isOnlyOneGone(watched: Watched): Promise<boolean> {
    const { config, clock } = this.#options;
    const others = [...this.#watched.values()].filter((other) => other !== watched);
    const refusals = await Promise.all(others.filter(({ isFenced }) => !isFenced).map((other) => this.#refuses(other)));
    const sinceMs = clock.elapsed() - config.get('broker.session.timeout.ms');
    return !refusals.includes(true) && others.every(({ reportedAtMs = -Infinity }) => reportedAtMs < sinceMs);
  }

  async #report(watched: Watched): Promise<void> {
    if (!this.#isActive(watched) || !this.#isSuspect(watched)) return;
    watched.reportedAtMs = this.#options.clock.elapsed();
    try {
      await this.#controller?.request('brokerEnded', { brokerId: watched.id, brokerEpoch: watched.epoch });
    } catch (error) {
      if (!(error instanceof NotCoordinatorError)) throw error;
      watched.reportedAtMs = undefined;
      await sleep(this.#options.clock, CHECK_PAUSES_MS[1]);
    }
  }

  #isActive(watched: Watched): boolean {
    return this.#watched.get(watched.id) === watched && !watched.isFenced && watched.reportedAtMs === undefined;
  }

  #isSuspect({ connection }: Watched): boolean {
    return this.#controller !== undefined && connection?.isClosed !== false;
  }
}
