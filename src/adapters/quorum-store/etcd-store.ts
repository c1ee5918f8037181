/** The store in etcd 3.4 or newer. Its JSON has bytes in base64 and 64-bit numbers as text, and omits default values. */
import * as v from 'valibot';
import { within } from '../../base/index.ts';
import type { GatewayFailure } from './etcd-gateway.ts';
import { EtcdMember } from './etcd-member.ts';
import type { EtcdOptions } from './etcd-options.ts';
import {
  checkWrite,
  unavailable,
  type Entry,
  type KeyRange,
  type KeyResult,
  type QuorumStore,
  type RangeResult,
  type StoreFigures,
  type Write,
  type WriteResult,
} from './quorum-store.ts';

/** A read also goes to the next member after this share of its time limit, divided by the number of members. */
const PATIENCE = 0.75;
/** The history that other users of the same etcd can rely on; the same as with Kubernetes. */
const HISTORY_MS = 5 * 60_000;
const COMPACTION_TIMEOUT_MS = 30_000;
/** Errors that etcd returns before it proposes a write, or instead of applying it. After any other, the outcome is unknown. */
const WITHOUT_EFFECT =
  /etcdserver: (no leader|too many requests|request is too large|permission denied|user name is empty|invalid auth token)/;

const Revision = v.pipe(v.string(), v.digits(), v.transform(Number), v.safeInteger());
const Header = v.object({ revision: Revision });
const Keys = v.object({
  kvs: v.optional(
    v.array(v.object({ key: v.string(), value: v.optional(v.string(), ''), mod_revision: Revision })),
    [],
  ),
  more: v.optional(v.boolean(), false),
});
const RangeResponse = v.object({ header: Header, ...Keys.entries });
const TxnResponse = v.union([
  v.object({ header: Header, succeeded: v.literal(true) }),
  v.object({ header: Header, responses: v.tuple([v.object({ response_range: Keys })]) }),
]);

type Reply<T> = { readonly kind: 'response'; readonly body: T } | GatewayFailure;

export class EtcdStore implements QuorumStore {
  readonly name: string;
  readonly #options: EtcdOptions;
  /** In the order in which they are asked: a member that responds moves to the front, one that fails to the end. */
  #members: readonly EtcdMember[];
  /** A revision, and the time at which it was the latest. */
  #history: { readonly revision: number; readonly atMs: number } | undefined;

  constructor(options: EtcdOptions) {
    this.name = options.name;
    this.#options = options;
    this.#members = options.addresses.map((address) => new EtcdMember(address, options));
  }

  async get(key: string, timeoutMs: number): Promise<KeyResult> {
    const result = await this.#read({ key: this.#key(key) }, timeoutMs);
    return result.kind === 'read' ? { kind: 'read', entry: result.entries[0] } : result;
  }

  range(range: KeyRange, limit: number, timeoutMs: number): Promise<RangeResult> {
    return this.#read({ ...this.#range(range), limit }, timeoutMs);
  }

  /** Goes to the next member only if the write has had no effect, so that it never happens twice. */
  async write(write: Write, timeoutMs: number): Promise<WriteResult> {
    checkWrite(write);
    const { clock } = this.#options;
    const deadlineMs = clock.elapsed() + timeoutMs;
    const transaction = this.#transaction(write);
    const reasons: string[] = [];
    for (const member of this.#members) {
      const reply = await this.#post(member, 'kv/txn', transaction, TxnResponse, deadlineMs);
      if (reply.kind === 'response') {
        const { body } = reply;
        if ('responses' in body)
          return { kind: 'refused', current: this.#entries(body.responses[0].response_range)[0] };
        this.#compactHistory(member, body.header.revision);
        return { kind: 'written', revision: body.header.revision };
      }
      const { kind, reason } = reply;
      if (kind === 'lost' || (kind === 'rejected' && !WITHOUT_EFFECT.test(reason))) return { kind: 'unknown', reason };
      reasons.push(reason);
      if (clock.elapsed() >= deadlineMs) break;
    }
    return unavailable(reasons.sort().join('; '));
  }

  async figures(timeoutMs: number): Promise<StoreFigures | undefined> {
    for (const member of this.#members) {
      const figures = await member.figures(timeoutMs);
      if (figures !== undefined) return figures;
    }
    return undefined;
  }

  close(): void {
    for (const member of this.#members) member.close();
  }

  /** Asks the next member too when one fails or is slow, and returns the first response. */
  async #read(request: object, timeoutMs: number): Promise<RangeResult> {
    const { clock } = this.#options;
    const members = this.#members;
    const deadlineMs = clock.elapsed() + timeoutMs;
    const reasons: string[] = [];
    const attempts: Promise<undefined>[] = [];
    let found: (result: RangeResult) => void = () => {};
    const first = new Promise<RangeResult>((resolve) => (found = resolve));
    for (const member of members) {
      const attempt = this.#post(member, 'kv/range', request, RangeResponse, deadlineMs).then((reply) => {
        if (reply.kind !== 'response') reasons.push(reply.reason);
        else found({ kind: 'read', entries: this.#entries(reply.body), hasMore: reply.body.more });
        return undefined;
      });
      attempts.push(attempt);
      const patienceMs = (PATIENCE * timeoutMs) / members.length;
      const result = await within(clock, patienceMs, Promise.race([first, attempt]), undefined);
      if (result !== undefined) return result;
    }
    return Promise.race([first, Promise.all(attempts).then(() => unavailable(reasons.sort().join('; ')))]);
  }

  async #post<T>(
    member: EtcdMember,
    method: string,
    request: object,
    schema: v.GenericSchema<unknown, T>,
    deadlineMs: number,
  ): Promise<Reply<T>> {
    const reply = await member.post(method, request, deadlineMs);
    const parsed = reply.kind === 'response' ? v.safeParse(schema, reply.body) : undefined;
    const others = this.#members.filter((each) => each !== member);
    this.#members = parsed?.success === true ? [member, ...others] : [...others, member];
    if (parsed?.success === true) return { kind: 'response', body: parsed.output };
    return reply.kind === 'response' ? { kind: 'lost', reason: `${member.name}: the response is not etcd's` } : reply;
  }

  #transaction({ key: name, expected, puts, deletions = [] }: Write): object {
    const key = this.#key(name);
    return {
      compare: [
        { key, target: 'MOD', mod_revision: expected?.revision ?? 0 },
        ...(expected === undefined ? [] : [{ key, target: 'VALUE', value: expected.value.toString('base64') }]),
      ],
      success: [
        ...deletions.filter(({ from, to }) => from < to).map((range) => ({ request_delete_range: this.#range(range) })),
        ...puts.map((put) => ({ request_put: { key: this.#key(put.key), value: put.value.toString('base64') } })),
      ],
      failure: [{ request_range: { key } }],
    };
  }

  #compactHistory(member: EtcdMember, revision: number): void {
    const { clock, logger, compactsHistory } = this.#options;
    const atMs = clock.elapsed();
    const earlier = this.#history;
    if (!compactsHistory || (earlier !== undefined && atMs - earlier.atMs < HISTORY_MS)) return;
    this.#history = { revision, atMs };
    if (earlier === undefined) return;
    void member.post('kv/compaction', { revision: earlier.revision }, atMs + COMPACTION_TIMEOUT_MS).then((reply) => {
      if (reply.kind !== 'rejected' || reply.reason.includes('has been compacted')) return;
      logger.warn(
        `old revisions were not removed, and will fill etcd: ${reply.reason}. ` +
          'Start etcd with --auto-compaction-retention=5m, and set ottla.controller.store.compaction=false',
      );
    });
  }

  #key(key: string): string {
    return Buffer.from(this.#options.prefix + key).toString('base64');
  }

  #range({ from, to }: KeyRange): object {
    return { key: this.#key(from), range_end: this.#key(to) };
  }

  #entries({ kvs }: v.InferOutput<typeof Keys>): Entry[] {
    return kvs.map(({ key, value, mod_revision: revision }) => ({
      key: Buffer.from(key, 'base64').toString().slice(this.#options.prefix.length),
      value: Buffer.from(value, 'base64'),
      revision,
    }));
  }
}
