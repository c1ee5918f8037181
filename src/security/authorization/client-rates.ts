import type { QuotaWindows } from '../../base/index.ts';
import type { ClientQuotas, QuotaClient } from '../../metadata/index.ts';
import { ExpiringRates } from './expiring-rates.ts';

/** Keys of the quotas that limit a rate per client. */
export type QuotaKey = 'producer_byte_rate' | 'consumer_byte_rate' | 'request_percentage';

/**
 * Measures the traffic and request time of clients, and compares them with the quotas of users and client ids (KIP-13, KIP-55,
 * KIP-124).
 */
export class ClientRates {
  readonly #quotas: () => ClientQuotas;
  readonly #windows: QuotaWindows;
  readonly #rates: ExpiringRates;
  #checked: ClientQuotas | undefined;
  #areLimited = false;

  constructor(quotas: () => ClientQuotas, windows: QuotaWindows) {
    this.#quotas = quotas;
    this.#windows = windows;
    this.#rates = new ExpiringRates(windows);
  }

  /** Whether any user or client id has a quota. */
  get areLimited(): boolean {
    const quotas = this.#quotas();
    if (quotas !== this.#checked) {
      this.#checked = quotas;
      this.#areLimited = limitsClients(quotas);
      if (!this.#areLimited) this.#rates.clear();
    }
    return this.#areLimited;
  }

  /**
   * Counts bytes or request time. Returns the throttle time until the client is within its quota again, ms; for request time, at
   * most one sample.
   */
  record(key: QuotaKey, client: QuotaClient, value: number, now: number): number {
    const limit = this.#quotas().limitOf(key, client);
    if (limit === undefined) return 0;
    const rate = this.#rates.of(`${key} ${limit.sharedBy}`, now);
    rate.add(value, now);
    const excessMs = rate.excessMs(limit.value, now);
    return key === 'request_percentage' ? Math.min(excessMs, this.#windows.sampleMs) : excessMs;
  }

  /** The largest value that a client can use at once after a pause without exceeding its quota. */
  burst(key: QuotaKey, client: QuotaClient): number {
    const { samples, sampleMs } = this.#windows;
    return ((this.#quotas().limitOf(key, client)?.value ?? Infinity) * (samples - 1) * sampleMs) / 1_000;
  }
}

function limitsClients(quotas: ClientQuotas): boolean {
  for (const { entity } of quotas) if (!entity.has('ip')) return true;
  return false;
}
