import { isKafkaError, type KafkaError } from '../../client/index.ts';
import { ErrorCode } from '../../wire/index.ts';

/** A list shows this many items. */
const MAX_ITEMS = 20;

export const shortened = (items: readonly string[]): string[] =>
  items.length > MAX_ITEMS ? [...items.slice(0, MAX_ITEMS), `and ${items.length - MAX_ITEMS} more`] : [...items];

const DENIED: readonly number[] = [
  ErrorCode.TOPIC_AUTHORIZATION_FAILED,
  ErrorCode.GROUP_AUTHORIZATION_FAILED,
  ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
];

export const isDenied = (result: unknown): boolean => isKafkaError(result) && DENIED.includes(result.code);

/** What a clone lacks or changes: the names of the affected things, by a text that says what happens to them. */
export class Omissions {
  readonly missing = new Map<string, string[]>();
  /** What the user may not read. */
  readonly denied = new Map<string, string[]>();

  miss(text: string, ...names: readonly string[]): void {
    add(this.missing, text, names);
  }

  /** Names what the user may not read. Throws every other error, because the clone would lack something that exists. */
  deny(error: KafkaError, text: string, ...names: readonly string[]): void {
    if (!isDenied(error)) throw error;
    add(this.denied, text, names);
  }
}

function add(lists: Map<string, string[]>, text: string, names: readonly string[]): void {
  const list = lists.get(text) ?? [];
  list.push(...names);
  lists.set(text, list);
}

export const linesOf = (lists: ReadonlyMap<string, readonly string[]>): string[] =>
  [...lists].map(([text, names]) => (names.length === 0 ? text : `${text}: ${shortened(names).join(', ')}`));
