import { TokenBucket } from '../../base/index.ts';
import type { BrokerConfig } from '../../config/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import type { QuotaClient } from '../client-quotas.ts';
import type { MetadataImage } from '../image.ts';
import { refused, type Refusal } from './refusal.ts';

/** The client of a request that creates or deletes partitions; without one, no quota applies. */
export type MutationRequest = {
  readonly client?: QuotaClient;
  /**
   * Whether the request's version has the error THROTTLING_QUOTA_EXCEEDED. Clients with older versions are throttled,
   * but not refused.
   */
  readonly isStrict?: boolean;
};

interface MutationContext {
  readonly image: MetadataImage;
  readonly config: BrokerConfig;
  /** The time by the monotonic clock. */
  readonly elapsedMs: number;
}

/**
 * Maximum number of buckets. When it is reached, all buckets are discarded, so that each client has its full quota
 * again.
 */
const MAX_BUCKETS = 10_000;

/** The quotas of all clients, in the memory of the active controller. */
export class MutationQuotas {
  readonly #buckets = new Map<string, TokenBucket>();

  /** The quota of a request. */
  of(request: MutationRequest): MutationQuota {
    return new MutationQuota(this.#buckets, request);
  }
}

/**
 * Limits how many partitions a client creates and deletes per second: `controller_mutation_rate` (KIP-599, Kafka's
 * ControllerMutationQuotaManager). A client can use the quota of all samples at once.
 */
export class MutationQuota {
  readonly #buckets: Map<string, TokenBucket>;
  readonly #request: MutationRequest;
  #throttleTimeMs = 0;

  constructor(buckets: Map<string, TokenBucket>, request: MutationRequest) {
    this.#buckets = buckets;
    this.#request = request;
  }

  /** The time that the client has to wait, ms. */
  get throttleTimeMs(): number {
    return this.#throttleTimeMs;
  }

  /** Counts created or deleted partitions. Returns an error if the client was above its quota before. */
  take({ image, config, elapsedMs }: MutationContext, partitions: number): Refusal | undefined {
    const { client, isStrict = false } = this.#request;
    const limit = client && image.clientQuotas.limitOf('controller_mutation_rate', client);
    if (limit === undefined) return undefined;
    const { value: rate, sharedBy } = limit;
    const burstMs =
      config.get('controller.quota.window.num') * config.get('controller.quota.window.size.seconds') * 1_000;
    const bucket = this.#buckets.get(sharedBy) ?? new TokenBucket(burstMs);
    if (this.#buckets.size >= MAX_BUCKETS) this.#buckets.clear();
    this.#buckets.set(sharedBy, bucket);
    const isRefused = isStrict && bucket.excessMs(rate, elapsedMs) > 0;
    if (!isRefused) bucket.take(partitions, rate, elapsedMs);
    const excessMs = bucket.excessMs(rate, elapsedMs);
    if (!isRefused && (isStrict || excessMs === 0)) return undefined;
    this.#throttleTimeMs = Math.round(excessMs);
    if (!isRefused) return undefined;
    const message = `the client is above its quota controller_mutation_rate; it can try again in ${this.#throttleTimeMs} ms`;
    return refused(ErrorCode.THROTTLING_QUOTA_EXCEEDED, message);
  }
}
