import { shortened as firstItems } from '../../base/index.ts';
import { asValue, isKafkaError, type Client, type KafkaError } from '../../client/index.ts';
import { ErrorCode, errorName, isRetriable } from '../../wire/index.ts';

/** A list shows this many items. */
const MAX_ITEMS = 20;

export const shortened = (items: readonly string[]): string[] => firstItems(items, MAX_ITEMS);

const DENIED: readonly number[] = [
  ErrorCode.TOPIC_AUTHORIZATION_FAILED,
  ErrorCode.GROUP_AUTHORIZATION_FAILED,
  ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
];

const isDenied = (result: unknown): boolean => isKafkaError(result) && DENIED.includes(result.code);

const DEFAULTS = 'defaults of the source that new topics will not get; set them in the new brokers';

/** What a clone lacks or changes: the names of the affected things, by a text that says what happens to them. */
export class Omissions {
  readonly missing = new Map<string, string[]>();
  /** What the user may not read. */
  readonly denied = new Map<string, string[]>();
  /** What the source refuses to describe. */
  readonly refused = new Set<string>();
  /** What `--verify` has found to be no difference. */
  readonly ignored = new Map<string, string[]>();
  readonly #refusedBefore: readonly string[] | undefined;

  /** @param refusedBefore of the last complete run, if there is one */
  constructor(refusedBefore?: readonly string[]) {
    this.#refusedBefore = refusedBefore;
  }

  ignore(text: string, ...names: readonly string[]): void {
    add(this.ignored, text, names);
  }

  /** Names a default of the source that only the copied topics keep. */
  missDefault(config: string): void {
    if (this.missing.get(DEFAULTS)?.includes(config) !== true) this.miss(DEFAULTS, config);
  }

  miss(text: string, ...names: readonly string[]): void {
    add(this.missing, text, names);
  }

  /** Names what the user may not read. Throws every other error, because the clone would lack something that exists. */
  deny(error: KafkaError, text: string, ...names: readonly string[]): void {
    if (!isDenied(error)) throw error;
    add(this.denied, text, names);
  }

  /** Like `deny`, for what a service may not offer at all. Throws a retriable error. */
  refuse(error: KafkaError, text: string, ...names: readonly string[]): void {
    if (isRetriable(error.code)) throw error;
    this.#refuse(error, text, names);
  }

  /** Resolves to the items, or to none if the source refuses the request or closes the connection for it. */
  async unlessRefused<T>(client: Client, text: string, asked: Promise<T[]>, ...names: readonly string[]): Promise<T[]> {
    const result: T[] | KafkaError = await asked.catch(asValue);
    if (!isKafkaError(result)) return result;
    // Rejects if the source answers nothing any more.
    if (isRetriable(result.code)) await client.metadata([]);
    if (result.code !== ErrorCode.SECURITY_DISABLED) this.#refuse(result, text, names);
    return [];
  }

  /** Like `unlessRefused`, for a request that only adds to the preview. */
  async ifShown<T>(text: string, asked: Promise<T[]>): Promise<T[]> {
    const result: T[] | KafkaError = await asked.catch(asValue);
    if (!isKafkaError(result)) return result;
    this.miss('what the source does not show', `${text} (${errorName(result.code)})`);
    return [];
  }

  #refuse(error: KafkaError, text: string, names: readonly string[]): void {
    if (isDenied(error)) return add(this.denied, text, names);
    this.refused.add(text);
    // A passing fault must not remove from the folder what the last run has copied.
    const isNew = this.#refusedBefore?.includes(text) === false && error.code !== ErrorCode.UNSUPPORTED_VERSION;
    add(isNew ? this.denied : this.missing, `${text}; the source refuses them with ${errorName(error.code)}`, names);
  }
}

function add(lists: Map<string, string[]>, text: string, names: readonly string[]): void {
  const list = lists.get(text) ?? [];
  list.push(...names);
  lists.set(text, list);
}

export const linesOf = (lists: ReadonlyMap<string, readonly string[]>): string[] =>
  [...lists].map(([text, names]) => (names.length === 0 ? text : `${text}: ${shortened(names).join(', ')}`));
