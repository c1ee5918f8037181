import { Rate, type QuotaWindows } from '../../base/index.ts';
import type { ClientQuotas } from '../../metadata/index.ts';
import { ConnectionRateQuotas } from './connection-rate-quotas.ts';
import { ExpiringRates } from './expiring-rates.ts';

/** Limits for new connections per second: `max.connection.creation.rate`. */
export interface ConnectionRateLimits {
  readonly maxConnectionRate: number;
  readonly maxConnectionRateOf: (listener: string) => number;
  /** Whether a listener is exempt from the limits of the whole broker, because other brokers use it. */
  readonly isExempt: (listener: string) => boolean;
}

/** Kafka's Acceptor looks for refused connections this often. Closing them earlier would make clients retry faster. */
const CLOSE_INTERVAL_MS = 500;

/** Measures how many connections the broker, each listener and each address open (KIP-612, Kafka's ConnectionQuotas). */
export class ConnectionRates {
  readonly #addressQuotas: ConnectionRateQuotas;
  readonly #limits: () => ConnectionRateLimits;
  readonly #windows: QuotaWindows;
  readonly #ofBroker: Rate;
  readonly #byListener = new Map<string, Rate>();
  readonly #byAddress: ExpiringRates;

  constructor(quotas: () => ClientQuotas, limits: () => ConnectionRateLimits, windows: QuotaWindows) {
    this.#addressQuotas = new ConnectionRateQuotas(quotas);
    this.#limits = limits;
    this.#windows = windows;
    this.#ofBroker = new Rate(windows);
    this.#byAddress = new ExpiringRates(windows);
  }

  /**
   * Counts a new connection of a listener. Returns the time for which this and all later connections of the listener must wait,
   * ms.
   */
  delayOf(listener: string, now: number): number {
    const { maxConnectionRate, maxConnectionRateOf, isExempt } = this.#limits();
    this.#count(listener, 1, now);
    const excessMs = Math.max(
      isExempt(listener) ? 0 : this.#ofBroker.excessMs(maxConnectionRate, now),
      this.#listener(listener).excessMs(maxConnectionRateOf(listener), now),
    );
    return Math.min(excessMs, this.#windows.sampleMs);
  }

  /**
   * Counts a connection of an address, after `delayOf`. Returns 0 if it is accepted. If the address is above its quota, returns
   * the delay after which the connection must be closed, ms. A refused connection counts neither for its address nor for its
   * listener.
   */
  refusalOf(listener: string, address: string, now: number): number {
    const limit = this.#addressQuotas.of(address);
    if (limit === undefined) return 0;
    const rate = this.#byAddress.of(address, now);
    rate.add(1, now);
    const excessMs = rate.excessMs(limit, now);
    if (excessMs === 0) return 0;
    rate.add(-1, now);
    this.#count(listener, -1, now);
    return Math.ceil(Math.min(excessMs, this.#windows.sampleMs) / CLOSE_INTERVAL_MS) * CLOSE_INTERVAL_MS;
  }

  #count(listener: string, change: 1 | -1, now: number): void {
    if (!this.#limits().isExempt(listener)) this.#ofBroker.add(change, now);
    this.#listener(listener).add(change, now);
  }

  #listener(name: string): Rate {
    const rate = this.#byListener.get(name) ?? new Rate(this.#windows);
    this.#byListener.set(name, rate);
    return rate;
  }
}
