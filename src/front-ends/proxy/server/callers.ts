import { systemClock, within, type Clock, type Logger } from '../../../base/index.ts';
import type { HttpClient } from '../../../adapters/http/index.ts';
import { checkCredentials, Refusal, type Identity, type ServedCluster } from '../../caller/index.ts';
import { Caller, TIMEOUT_MS } from './caller.ts';
import { CODE, ProxyError } from './errors.ts';
import type { Instances } from './instances.ts';
import { IDLE_MS, MAX_CALLERS } from './limits.ts';

/** Credentials are checked again after this time, ms. A check of SCRAM takes longer than a request. */
const RECHECK_MS = 60_000;

interface Entry {
  readonly caller: Caller;
  checkedMs: number;
  usedMs: number;
  requests: number;
}

/** Signs callers in, and keeps their connections. */
export class Callers {
  readonly #target: ServedCluster;
  readonly #instances: Instances;
  readonly #clock: Clock;
  readonly #logger: Logger;
  /** By credentials, in the order of their last use. */
  readonly #entries = new Map<string, Entry>();
  readonly #checks = new Map<string, Promise<Entry>>();

  constructor(target: ServedCluster, instances: Instances, clock: Clock, logger: Logger) {
    this.#target = target;
    this.#instances = instances;
    this.#clock = clock;
    this.#logger = logger;
  }

  /** The connections of the caller stay open until `leave` is called. Rejects for wrong credentials. */
  async enter(authorization: string | undefined, client: HttpClient): Promise<{ caller: Caller; leave: () => void }> {
    const key = (this.#target.mechanisms === undefined ? client.user : authorization) ?? '';
    const known = this.#entries.get(key);
    const isFresh = known !== undefined && this.#clock.elapsed() - known.checkedMs < RECHECK_MS;
    if (!isFresh && !this.#checks.has(key))
      this.#checks.set(
        key,
        this.#check(key, client).finally(() => this.#checks.delete(key)),
      );
    const entry = isFresh ? known : await (this.#checks.get(key) as Promise<Entry>);
    if (this.#entries.delete(key)) this.#entries.set(key, entry);
    entry.requests++;
    const leave = (): void => {
      entry.requests--;
      entry.usedMs = this.#clock.elapsed();
    };
    return { caller: entry.caller, leave };
  }

  endIdle(): void {
    for (const [key, entry] of this.#entries)
      if (this.#clock.elapsed() - entry.usedMs >= IDLE_MS && this.#isUnused(entry)) void this.#end(key);
  }

  /** @param waitMs the time until the connections are closed, also if the instances have not yet left their groups */
  async endAll(waitMs: number): Promise<void> {
    const clients = [...this.#entries.values()].map(({ caller }) => caller.client);
    const ended = Promise.all([...this.#entries.keys()].map((key) => this.#end(key)));
    if (waitMs > 0) await within(systemClock, waitMs, ended, undefined);
    for (const client of clients) client.close();
  }

  async #check(key: string, client: HttpClient): Promise<Entry> {
    const target = this.#target;
    let identity: Identity = { tool: 'proxy', ...client };
    if (target.mechanisms !== undefined) {
      identity = { ...identity, ...credentialsIn(key) };
      try {
        identity = { ...identity, user: await checkCredentials(target, identity, TIMEOUT_MS) };
      } catch (error) {
        if (error instanceof Refusal && error.kind === 'signIn') void this.#end(key);
        throw error;
      }
    }
    const now = this.#clock.elapsed();
    const entry = this.#entries.get(key) ?? {
      caller: this.#newCaller(identity),
      checkedMs: now,
      usedMs: now,
      requests: 0,
    };
    entry.checkedMs = now;
    this.#entries.set(key, entry);
    return entry;
  }

  #newCaller(identity: Identity): Caller {
    if (this.#entries.size >= MAX_CALLERS) {
      const unused = [...this.#entries].find(([, entry]) => this.#isUnused(entry));
      if (unused === undefined) throw new ProxyError(CODE.busy, `the proxy serves ${MAX_CALLERS} other callers`);
      void this.#end(unused[0]);
    }
    return new Caller(this.#target, identity, this.#logger);
  }

  #isUnused({ caller, requests }: Entry): boolean {
    return requests === 0 && !this.#instances.hasAny(caller);
  }

  async #end(key: string): Promise<void> {
    const caller = this.#entries.get(key)?.caller;
    if (caller === undefined) return;
    this.#entries.delete(key);
    await this.#instances.endAll(caller);
    caller.client.close();
  }
}

function credentialsIn(authorization: string): Pick<Identity, 'user' | 'password' | 'token'> {
  const [, scheme, credentials = ''] = /^(basic|bearer) +([-\w.~+/]+=*) *$/i.exec(authorization) ?? [];
  if (scheme?.toLowerCase() === 'bearer') return { user: undefined, token: credentials };
  const [, user, password] = /^([^:\0]+):([^\0]+)$/.exec(Buffer.from(credentials, 'base64').toString()) ?? [];
  if (user !== undefined && password !== undefined) return { user, password };
  throw new ProxyError(CODE.notSignedIn, 'send a user and a password, or a token, in the header Authorization');
}
