import { readFileSync } from 'node:fs';
import { errorName, type Field, type Message } from '../../src/wire/index.ts';

/** The errors in a response with their paths, such as `topics[orders].partitions[0]=NONE`. */
export type Errors = readonly string[];

/** A request with the errors that Apache Kafka returned under different ACLs. */
export interface RecordedCase {
  readonly name: string;
  /** The key of the API. */
  readonly api: number;
  readonly version: number;
  /** Missing fields have their default values, and texts such as `$walk` are placeholders for values of the test. */
  readonly request: Readonly<Record<string, unknown>>;
  /** The errors if the principal has no ACL. */
  readonly none: Errors;
  /** The errors if the principal may Describe all resources; missing if they are the same as `none`. */
  readonly describe?: Errors;
  /** The errors if the principal may do all operations on all resources. */
  readonly all: Errors;
  /** The errors if the principal may do only one operation, on all resources of one type; those of `none` for all other operations. */
  readonly only?: readonly { readonly rights: readonly string[]; readonly answer: Errors }[];
  /** The errors if the principal may do all operations except one; those of `all` for operations that are not listed. */
  readonly allBut?: readonly { readonly rights: readonly string[]; readonly answer: Errors }[];
}

export const recordedCases = (
  JSON.parse(readFileSync(new URL('./kafka-4.3.0.json', import.meta.url), 'utf8')) as { cases: RecordedCase[] }
).cases;

type Struct = Readonly<Record<string, unknown>>;

/** Completes a request with the defaults of its message, and replaces the placeholders in it. */
export function requestOf(message: Message, given: unknown, replace: (text: string) => unknown): never {
  const valueOf = ({ spec }: Field, value: unknown): unknown => {
    if (value === null) return null;
    if (spec.kind === 'array')
      return value === undefined
        ? (spec.default ?? [])
        : (value as unknown[]).map((item) => valueOf(spec.element as Field, item));
    if (value === undefined && spec.default !== undefined) return spec.default;
    if (spec.kind === 'struct') return structOf(spec.shape as Message['shape'], (value ?? {}) as Struct);
    const replaced = typeof value === 'string' ? replace(value) : value;
    return spec.kind === 'bytes' && typeof replaced === 'string' ? Buffer.from(replaced) : replaced;
  };
  const structOf = (shape: Message['shape'], value: Struct): Struct =>
    Object.fromEntries(Object.entries(shape).map(([name, field]) => [name, valueOf(field, value[name])]));
  return structOf(message.shape, given as Struct) as never;
}

/** Fields that identify the items of a list. The first one with a value counts. */
const NAMES = [
  ...[
    'name',
    'topic',
    'topicName',
    'groupId',
    'key',
    'transactionalId',
    'resourceName',
    'user',
    'principalName',
    'topicId',
  ],
  ...['partitionIndex', 'partition', 'partitionId'],
];
const NOT_ASKED_FOR = -(2 ** 31);
/** Lists of nodes and configs, which do not depend on rights. */
const IGNORED = new Set([
  ...['brokers', 'nodes', 'nodeEndpoints', 'currentVoters', 'listeners'],
  ...['configs', 'entity', 'apiKeys', 'supportedFeatures', 'finalizedFeatures'],
]);

/** Lists the errors and the authorized operations of a response. Of items without any, only the path is listed. */
export function errorsOf(
  { shape: whole }: Message,
  version: number,
  answer: Struct,
  nameOf: (id: string) => string,
): string[] {
  const found: string[] = [];
  const visit = (value: Struct, shape: Message['shape'], path: string): void => {
    const before = found.length;
    for (const [field, { spec }] of Object.entries(shape)) {
      if (version < spec.since || version > spec.until) continue;
      const content = value[field];
      const at = path === '' ? field : `${path}.${field}`;
      if (field === 'errorCode') found.push(`${path || 'error'}=${errorName(content as number)}`);
      else if (/ErrorCode$/.test(field) && (content !== 0 || field === 'partitionErrorCode'))
        found.push(`${at}=${errorName(content as number)}`);
      else if (/uthorizedOperations$/.test(field) && content !== NOT_ASKED_FOR) found.push(`${at}=${String(content)}`);
      else if (Array.isArray(content) && !IGNORED.has(field)) {
        for (const item of content as unknown[])
          if (isStruct(item)) visit(item, spec.element?.spec.shape ?? {}, `${at}[${label(item, nameOf)}]`);
      } else if (isStruct(content)) {
        const count = found.length;
        visit(content, spec.shape ?? {}, at);
        // Only list items are listed without errors.
        if (found.length === count + 1 && found.at(-1) === at) found.pop();
      }
    }
    if (path !== '' && found.length === before) found.push(path);
  };
  visit(answer, whole, '');
  return [...new Set(found)].sort();
}

const isStruct = (value: unknown): value is Struct =>
  typeof value === 'object' && value !== null && !Array.isArray(value) && !Buffer.isBuffer(value);

function label(item: Struct, nameOf: (id: string) => string): string {
  for (const field of NAMES) {
    const value = item[field];
    if (typeof value === 'number') return String(value);
    if (typeof value === 'string' && value !== '' && value !== 'AAAAAAAAAAAAAAAAAAAAAA') return nameOf(value);
  }
  return '';
}
