import { setTimeout as sleep } from 'node:timers/promises';
import { decodeVersioned, encodeVersioned } from '../../../../src/wire/index.ts';
import { ConsumerProtocolAssignment } from '../../../../src/wire/messages/index.ts';
import { mismatches } from '../compare.ts';
import { pick, type Fields } from '../fit.ts';
import { normal, Symbols } from '../normal.ts';
import { describeMismatch } from '../report.ts';
import { apiNamed, Talk, type Address } from '../talk.ts';

/** A request in which generated ids are numbered names (`<id 1>`). Each broker gets the ids that it has generated itself. */
export interface Request {
  readonly api: string;
  readonly version: number;
  readonly value: Fields;
  readonly clientId?: string;
}

type Response = Fields | 'no response' | 'closed';

/** A request to both brokers. */
export interface Exchange {
  readonly request: Request;
  /** Its position in the trace. */
  readonly step: number;
  readonly responses: readonly Promise<Response>[];
  isAnswered: boolean;
}

/** Time limit for a response. No broker needs that long, even on a busy machine. */
const LIMIT_MS = 20_000;
/** A JoinGroup or SyncGroup request without a response after this time waits for other members. */
const HELD_AFTER_MS = 250;
/** Time limit for the response to a request that waits for other members: longer than a sequence takes. */
const HELD_AT_MOST_MS = 600_000;
/** Time limit for equal descriptions of the group. A coordinator may describe it before it has applied the last request. */
const SETTLES_WITHIN_MS = 5000;

/** The connections to one broker. */
class Side {
  readonly talk: Talk;
  readonly symbols: Symbols;

  constructor(address: Address, name: string) {
    this.talk = new Talk(address, 'ConsumerGroupHeartbeat', 1, name);
    this.symbols = new Symbols(name);
  }

  async ask({ api, version, value, clientId = 'talk' }: Request, limitMs = LIMIT_MS): Promise<Response> {
    const actual = replaced(value, (each) => (typeof each === 'string' ? this.symbols.actual(each) : each)) as Fields;
    return (await this.talk.another().askUnrecorded(api, actual, { version, clientId, limitMs })) ?? 'closed';
  }
}

/** Apache Kafka and Ottla, which get the same requests in the same order. */
export class Both {
  /** The requests so far and their responses. */
  readonly trace: string[] = [];
  readonly #name: string;
  readonly #sides: readonly Side[];

  /** @param name the prefix of all topics and groups */
  constructor(addresses: readonly Address[], name: string) {
    this.#name = name;
    this.#sides = addresses.map((address) => new Side(address, name));
  }

  /** Prepares both brokers. Returns a symbol for the id that each returns. */
  async prepare(work: (talk: Talk) => Promise<string>): Promise<string> {
    const ids = await Promise.all(this.#sides.map(({ talk }) => work(talk)));
    return this.#sides.map(({ symbols }, i) => symbols.of('uuid', ids[i] ?? ''))[0] ?? '';
  }

  /**
   * Sends a request on a separate connection and waits for the responses.
   * @param mayBeHeld whether the coordinator may hold the response back, so that the wait is short
   */
  async send(request: Request, mayBeHeld: boolean): Promise<Exchange> {
    const { api, version, value } = request;
    const step = this.trace.push(`${api} v${version} ${this.#short(value)}`) - 1;
    const responses = this.#sides.map((side) => side.ask(request, HELD_AT_MOST_MS));
    const exchange: Exchange = { request, step, responses, isAnswered: false };
    const answered = (): void => {
      exchange.isAnswered = true;
    };
    for (const response of responses) response.then(answered, answered);
    await Promise.race([Promise.all(responses), sleep(mayBeHeld ? HELD_AFTER_MS : LIMIT_MS)]);
    return exchange;
  }

  /**
   * Returns the response to a request, which both brokers must have sent by now. Throws if the responses differ. Returns undefined if the
   * brokers have chosen different leaders for a group that has lost its leader, because Apache Kafka chooses any member.
   */
  async response({ request, step, responses }: Exchange, formerLeader: string): Promise<Fields | undefined> {
    const late = sleep(LIMIT_MS, 'no response' as const);
    const [expected, actual] = this.#normal(
      request,
      await Promise.all(responses.map((each) => Promise.race([each, late]))),
    );
    this.trace[step] += ` → ${this.#short(expected)}`;
    const different = mismatches(expected, actual);
    const leaders = different.filter(({ path }) => path === 'leader').flatMap((each) => [each.expected, each.actual]);
    if (leaders.length > 0 && !leaders.includes(JSON.stringify(formerLeader))) return undefined;
    if (different.length > 0) throw new Error(`${this.trace[step]}: ${different.map(describeMismatch).join('; ')}`);
    return typeof expected === 'object' ? (expected as Fields) : {};
  }

  /** Sends a request for a description until both responses are equal. Throws if they still differ after a while. */
  async describe(request: Request): Promise<Fields> {
    for (const end = Date.now() + SETTLES_WITHIN_MS; ; await sleep(20)) {
      const responses = await Promise.all(this.#sides.map((side) => side.ask(request)));
      const [expected, actual] = this.#normal(request, responses);
      const different = mismatches(expected, actual);
      if (different.length === 0) return expected as Fields;
      if (Date.now() > end) throw new Error(`then ${request.api}: ${different.map(describeMismatch).join('; ')}`);
    }
  }

  close(): void {
    for (const { talk } of this.#sides) talk.close();
  }

  #normal({ api }: Request, responses: readonly Response[]): unknown[] {
    return this.#sides.map(({ symbols }, i) => {
      const response = responses[i] ?? 'closed';
      if (typeof response === 'string') return response;
      return normal(apiNamed(api).response, replaced(response, withSortedTopics) as Fields, symbols);
    });
  }

  #short(value: unknown): string {
    const text = JSON.stringify(value, (name, each: unknown) => {
      if (each === null || omitted.has(name)) return undefined;
      return isBytes(each) ? `${each.data.length} bytes` : each;
    });
    return text.replaceAll(this.#name, '$').replace(/"(\w+)":/g, '$1:');
  }
}

/** Replaces all values in nested objects and lists. */
function replaced(value: unknown, change: (value: unknown, field: string) => unknown, field = ''): unknown {
  if (Array.isArray(value)) return value.map((each) => replaced(each, change, field));
  if (typeof value !== 'object' || value === null || Buffer.isBuffer(value)) return change(value, field);
  return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, replaced(each, change, name)]));
}

/** Sorts the topics of a classic member's assignment. In a KIP-848 group, they are in the order of the random topic ids. */
function withSortedTopics(value: unknown, field: string): unknown {
  if (!/^(memberA|a)ssignment$/.test(field) || !Buffer.isBuffer(value) || value.length === 0) return value;
  const { version, value: assignment } = decodeVersioned(ConsumerProtocolAssignment, value);
  const assignedPartitions = assignment.assignedPartitions.toSorted((a, b) => (a.topic < b.topic ? -1 : 1));
  return encodeVersioned(ConsumerProtocolAssignment, version, { ...assignment, assignedPartitions });
}

/** Fields that are equal in all requests or responses of a sequence. */
const omitted: ReadonlySet<string> = new Set(['groupId', 'rebalanceTimeoutMs', 'sessionTimeoutMs', 'throttleTimeMs']);

/** Whether a value is a Buffer as `toJSON` returns it. */
const isBytes = (value: unknown): value is { readonly data: readonly number[] } => pick(value, 'type') === 'Buffer';
