import { Backoff, decodeTextFile } from '../../../base/index.ts';
import type { SaslEnvironment } from '../sasl/mechanism-config.ts';
import { jsonOf, PROVIDER_TIMEOUT_MS, type Endpoint } from './identity-provider.ts';
import type { SignatureVerdict, SignatureVerifier } from './jwt.ts';

/** If no key matches a token, the keys are downloaded again, but at most once in this time, ms. */
const MISSING_KEY_INTERVAL_MS = 10_000;

type Environment = Pick<SaslEnvironment, 'clock' | 'files' | 'logger'>;

export interface KeySetTimes {
  readonly refreshMs: number;
  /** The pause after a failed download. It doubles with each further one. */
  readonly backoffMs: number;
  readonly maxBackoffMs: number;
}

/** The keys of an identity provider. They are read when the first token arrives, and again after the refresh interval. */
export class KeySet {
  readonly #endpoint: Endpoint;
  readonly #times: KeySetTimes;
  readonly #environment: Environment;
  #keys: { readonly text: string; readonly verify: SignatureVerifier } | undefined;
  /** By the monotonic clock. */
  #refreshAtMs = -Infinity;
  #missedAtMs = -Infinity;
  readonly #backoff: Backoff;
  #isFailing = false;
  #reading: Promise<void> | undefined;

  constructor(endpoint: Endpoint, times: KeySetTimes, environment: Environment) {
    this.#endpoint = endpoint;
    this.#times = times;
    this.#backoff = new Backoff(Math.max(times.backoffMs, 1), times.maxBackoffMs);
    this.#environment = environment;
  }

  /** Waits for a download if the keys are outdated or lack that of the token. */
  async verify(token: string): Promise<SignatureVerdict | 'no keys'> {
    const isDue = 'path' in this.#endpoint || this.#environment.clock.elapsed() >= this.#refreshAtMs;
    const reading = isDue ? this.#read() : undefined;
    // While the provider is down, tokens with a known key do not wait for each new attempt.
    if (!this.#isFailing || 'path' in this.#endpoint) await reading;
    const used = this.#keys;
    const verdict = (await used?.verify(token)) ?? 'no keys';
    if (verdict === 'valid' || verdict === 'unsupported') return verdict;
    await (this.#reading ?? (isDue || used !== this.#keys ? undefined : this.#readForMissingKey()));
    return this.#keys === undefined || this.#keys === used ? verdict : this.#keys.verify(token);
  }

  async #readForMissingKey(): Promise<void> {
    const nowMs = this.#environment.clock.elapsed();
    if (nowMs - this.#missedAtMs < MISSING_KEY_INTERVAL_MS) return;
    this.#missedAtMs = nowMs;
    await this.#read();
  }

  #read(): Promise<void> {
    return (this.#reading ??= this.#replaceKeys().finally(() => (this.#reading = undefined)));
  }

  /** Keeps the old keys after an error. */
  async #replaceKeys(): Promise<void> {
    const { clock, logger } = this.#environment;
    try {
      const text = await this.#text();
      const { signatureVerifier } = await import('./jwt.ts');
      if (text !== this.#keys?.text) this.#keys = { text, verify: signatureVerifier(jsonOf(text)) };
      this.#isFailing = false;
      this.#backoff.reset();
      this.#refreshAtMs = clock.elapsed() + this.#times.refreshMs;
    } catch (error) {
      this.#isFailing = true;
      this.#refreshAtMs = clock.elapsed() + this.#backoff.nextMs();
      logger.warn(`the key set ${this.#endpoint.name} cannot be read (sasl.oauthbearer.jwks.endpoint.url)`, {
        error: (error as Error).message,
      });
    }
  }

  async #text(): Promise<string> {
    const endpoint = this.#endpoint;
    if ('path' in endpoint) return decodeTextFile(this.#environment.files.readFile(endpoint.path), endpoint.path);
    const headers = { accept: 'application/json, */*', 'user-agent': 'ottla' };
    const response = await endpoint.send({
      method: 'GET',
      headers,
      body: Buffer.alloc(0),
      timeoutMs: PROVIDER_TIMEOUT_MS,
    });
    if (!response.ok) throw new Error(`status ${response.status}`);
    return response.text;
  }
}
