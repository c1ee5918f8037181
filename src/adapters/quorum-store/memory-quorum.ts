import { sleep, within, type Clock } from '../../base/index.ts';
import {
  checkWrite,
  isInRange,
  unavailable,
  type Entry,
  type KeyRange,
  type QuorumStore,
  type RangeResult,
  type Unavailable,
  type Write,
  type WriteResult,
} from './quorum-store.ts';

export interface QuorumCall {
  /** The argument of `connect`. */
  readonly client: number;
  readonly name: 'get' | 'range' | 'write';
}

export interface QuorumFault {
  /** The request arrives this much later. A write then happens even if its caller has given up. */
  readonly requestDelayMs?: number;
  readonly responseDelayMs?: number;
  /** The caller waits for its whole time limit. With a lost response, a write happens. */
  readonly loses?: 'request' | 'response';
}

export interface QuorumBackup {
  readonly revision: number;
  readonly entries: readonly Entry[];
}

const NAME = 'the store in memory';
const LATE = `${NAME} does not respond in time`;
const CLOSED = 'the connection to the store is closed';
const NEVER = (): Promise<never> => new Promise(() => {});

/** Takes the place of an etcd cluster in tests, with faults. Each node gets its `QuorumStore` from `connect`. */
export class MemoryQuorum {
  /** Called for each call of a client that reaches the store. */
  fault: ((call: QuorumCall) => QuorumFault | undefined) | undefined;
  /** All calls are unavailable at once, as with a refused connection. */
  isAbsent = false;
  /** The requests of these clients are lost, and so are the responses that are on their way to them. */
  readonly cutOff = new Set<number>();
  readonly #clock: Clock;
  #entries = new Map<string, Entry>();
  #revision = 1;

  /** @param clock measures the delays of faults */
  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** @param clock measures the client's time limits */
  connect(client: number, clock: Clock = this.#clock): QuorumStore {
    const pending = new Set<() => void>();
    let isClosed = false;
    const call = async <T>(
      name: QuorumCall['name'],
      timeoutMs: number,
      failure: (reason: string) => T | Unavailable,
      effect: () => T,
    ): Promise<T | Unavailable> => {
      if (isClosed) return unavailable(CLOSED);
      if (this.isAbsent) return unavailable(`${NAME} cannot be reached`);
      let abandon = (): void => {};
      const closed = new Promise<T | Unavailable>((done) => (abandon = () => done(failure(CLOSED))));
      pending.add(abandon);
      const response = Promise.race([this.#deliver({ client, name }, effect), closed]);
      return within(clock, timeoutMs, response, failure(LATE)).finally(() => pending.delete(abandon));
    };
    return {
      name: NAME,
      get: (key, timeoutMs) =>
        call('get', timeoutMs, unavailable, () => ({ kind: 'read', entry: this.peek(key) }) as const),
      range: (range, limit, timeoutMs) => call('range', timeoutMs, unavailable, () => this.#range(range, limit)),
      write: async (write, timeoutMs) => {
        checkWrite(write);
        const sent = { ...write, puts: write.puts.map(({ key, value }) => ({ key, value: Buffer.from(value) })) };
        const unknown = (reason: string): WriteResult => ({ kind: 'unknown', reason });
        return call('write', timeoutMs, unknown, () => this.#write(sent));
      },
      close: () => {
        isClosed = true;
        pending.forEach((abandon) => abandon());
      },
    };
  }

  /** Reads a key without faults. */
  peek(key: string): Entry | undefined {
    const entry = this.#entries.get(key);
    return entry && { ...entry, value: Buffer.from(entry.value) };
  }

  backup(): QuorumBackup {
    return { revision: this.#revision, entries: [...this.#entries.values()] };
  }

  /** Goes back to an earlier state. Revisions repeat, as after a restore of etcd. */
  restore({ revision, entries }: QuorumBackup): void {
    this.#revision = revision;
    this.#entries = new Map(entries.map((entry) => [entry.key, entry]));
  }

  empty(): void {
    this.restore({ revision: 1, entries: [] });
  }

  async #deliver<T>(call: QuorumCall, effect: () => T): Promise<T> {
    if (this.cutOff.has(call.client)) return NEVER();
    const { requestDelayMs, responseDelayMs, loses } = this.fault?.(call) ?? {};
    if (loses === 'request') return NEVER();
    if (requestDelayMs !== undefined) await sleep(this.#clock, requestDelayMs);
    const result = effect();
    if (responseDelayMs !== undefined) await sleep(this.#clock, responseDelayMs);
    return loses === 'response' || this.cutOff.has(call.client) ? NEVER() : result;
  }

  #range(range: KeyRange, limit: number): RangeResult {
    const keys = [...this.#entries.keys()].filter((key) => isInRange(key, range)).sort();
    const entries = keys.slice(0, limit).flatMap((key) => this.peek(key) ?? []);
    return { kind: 'read', entries, hasMore: keys.length > limit };
  }

  #write({ key, expected, puts, deletions = [] }: Write): WriteResult {
    const current = this.peek(key);
    const holds =
      expected === undefined || current === undefined
        ? expected === current
        : current.revision === expected.revision && current.value.equals(expected.value);
    if (!holds) return { kind: 'refused', current };
    const revision = ++this.#revision;
    for (const range of deletions) {
      for (const stored of this.#entries.keys()) if (isInRange(stored, range)) this.#entries.delete(stored);
    }
    for (const put of puts) this.#entries.set(put.key, { ...put, revision });
    return { kind: 'written', revision };
  }
}
