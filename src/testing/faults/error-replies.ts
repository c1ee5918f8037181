/** Builds error responses from the definitions of the messages, for requests that the broker does not handle. */
import type { Field, Shape } from '../../wire/index.ts';
import type { Api } from '../../wire/messages/index.ts';

type Struct = Readonly<Record<string, unknown>>;

/** Fields with different names in requests and responses, but the same meaning. */
const SYNONYMS: readonly (readonly string[])[] = [
  ['partitionIndex', 'partition', 'index', 'partitionId'],
  ['name', 'topic', 'user', 'key', 'groupId', 'transactionalId'],
];

const isErrorCode = (name: string): boolean => /errorCode$/i.test(name);

/**
 * The response to a request that fails with `errorCode`. Each topic, partition, group or resource of the request gets the error,
 * or the response as a whole if the request contains none of them.
 */
export function errorReply({ response }: Api, version: number, request: unknown, errorCode: number): Struct {
  const builder = new ReplyBuilder(version, errorCode);
  const reply = builder.struct(response.shape, request as Struct, false);
  if (Object.values(reply).some((value) => Array.isArray(value) && value.length > 0)) return reply;
  const codes = Object.keys(reply).filter(isErrorCode);
  return { ...reply, ...Object.fromEntries(codes.map((name) => [name, errorCode])) };
}

class ReplyBuilder {
  readonly #version: number;
  readonly #errorCode: number;

  constructor(version: number, errorCode: number) {
    this.#version = version;
    this.#errorCode = errorCode;
  }

  /** @param isEntry whether the struct represents an entry of the request, such as a topic */
  struct(shape: Shape, request: Struct, isEntry: boolean): Struct {
    const fields = Object.entries(shape).filter(([, { spec }]) => this.#has(spec));
    return Object.fromEntries(fields.map(([name, field]) => [name, this.#value(name, field, request, isEntry)]));
  }

  #has({ since, until }: Field['spec']): boolean {
    return since <= this.#version && this.#version <= until;
  }

  #value(name: string, { spec }: Field, request: Struct, isEntry: boolean): unknown {
    if (isErrorCode(name)) return isEntry ? this.#errorCode : 0;
    const { kind, element, shape, nullableSince } = spec;
    if (kind === 'array') return this.#entries(element?.spec.shape ?? {}, request);
    if (kind === 'struct') return this.struct(shape ?? {}, {}, false);
    if (kind === 'records') return Buffer.alloc(0);
    const names = [name, ...(SYNONYMS.find((names) => names.includes(name)) ?? [])];
    const known = names.map((each) => request[each]).find((value) => value !== undefined && value !== null);
    if (isEntry && known !== undefined && typeof known === typeof spec.default) return known;
    return nullableSince <= this.#version ? null : spec.default;
  }

  /** Returns one entry for each element of the first list in the request that is not empty. */
  #entries(shape: Shape, request: Struct): Struct[] {
    if (!hasErrorCode(shape)) return [];
    const list = Object.values(request).find((value) => Array.isArray(value) && value.length > 0);
    return ((list ?? []) as readonly unknown[]).map((item) => {
      if (typeof item === 'object' && item !== null) return this.struct(shape, item as Struct, true);
      // Some requests list plain names or partition numbers.
      return this.struct(shape, { [typeof item === 'number' ? 'partition' : 'name']: item }, true);
    });
  }
}

const hasErrorCode = (shape: Shape): boolean =>
  Object.entries(shape).some(([name, { spec }]) => isErrorCode(name) || hasErrorCode(spec.element?.spec.shape ?? {}));
