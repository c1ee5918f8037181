import type { Field, Shape } from '../../../../src/wire/index.ts';
import { ZERO_UUID } from '../../../../src/base/index.ts';
import { batch } from '../batches.ts';
import type { Fields } from '../fit.ts';

/** Existing entities that generated requests refer to. */
export interface Known {
  readonly topic: string;
  readonly topicId: string;
  /** A name that is not used yet. */
  readonly fresh: string;
}

/** A request with one unusual value. */
export interface Variant {
  readonly label: string;
  readonly value: Fields;
}

const LONG = 'x'.repeat(300);
export const unknownId = '0123456789abcdefABCDEg';

/** Meaningful values by field name, in every request with that field. All other fields have their defaults. */
const meaningfulValues: Readonly<Record<string, (known: Known, path: string) => unknown>> = {
  name: ({ topic }, path) => (/configs/.test(path) ? 'retention.ms' : /protocols/.test(path) ? 'range' : topic),
  topic: ({ topic }) => topic,
  topicName: ({ topic }) => topic,
  topicNames: ({ topic }) => [topic],
  subscribedTopicNames: ({ topic }) => [topic],
  topicId: ({ topicId }) => topicId,
  groupId: ({ fresh }) => fresh,
  groupIds: ({ fresh }) => [fresh],
  groups: ({ fresh }) => [fresh],
  groupsNames: ({ fresh }) => [fresh],
  key: ({ fresh }) => fresh,
  coordinatorKeys: ({ fresh }) => [fresh],
  transactionalIds: ({ fresh }) => [fresh],
  transactionalId: ({ fresh }) => fresh,
  v3AndBelowTransactionalId: ({ fresh }) => fresh,
  resourceType: () => 2,
  resourceName: ({ topic }) => topic,
  resourceTypeFilter: () => 2,
  operation: () => 3,
  permissionType: () => 3,
  configurationKeys: () => ['retention.ms'],
  value: () => '3600000',
  acks: () => -1,
  records: () => batch(['a']),
  timeoutMs: () => 30_000,
  transactionTimeoutMs: () => 5000,
  sessionTimeoutMs: () => 10_000,
  rebalanceTimeoutMs: () => 10_000,
  protocolType: () => 'made',
  maxBytes: () => 1_000_000,
  partitionMaxBytes: () => 1_000_000,
  numPartitions: () => 2,
  count: () => 2,
  replicationFactor: () => 1,
  clientSoftwareName: () => 'made',
  clientSoftwareVersion: () => '1',
  committedMetadata: () => 'made',
};

/** Returns a request with one element in every array and default values. */
export function smallest(shape: Shape): Fields {
  return struct(shape, '', (field) => (field.spec.kind === 'array' ? undefined : field.spec.default));
}

/** Returns a request with one element in every array and meaningful values for known field names. */
export function meaningful(shape: Shape, version: number, known: Known): Fields {
  return struct(shape, '', (field, name, path) => {
    const { spec } = field;
    const value = meaningfulValues[name]?.(known, path);
    const carried = version >= spec.since && version <= spec.until;
    const fits = Array.isArray(value)
      ? spec.kind === 'array' && spec.element?.spec.shape === undefined
      : typed(spec.kind, value);
    if (carried && value !== undefined && fits && !(name === 'transactionalId' && spec.nullableSince <= version))
      return value;
    return spec.kind === 'array' ? undefined : spec.default;
  });
}

function typed(kind: string, value: unknown): boolean {
  if (kind === 'string' || kind === 'uuid') return typeof value === 'string';
  return kind === 'records' || kind === 'bytes'
    ? Buffer.isBuffer(value)
    : typeof value === 'number' && kind !== 'array';
}

/** Builds a struct with the values that `choose` returns. For undefined, arrays get one element, and structs are built recursively. */
function struct(shape: Shape, path: string, choose: (field: Field, name: string, path: string) => unknown): Fields {
  const made = (field: Field, name: string, at: string): unknown => {
    const { spec } = field;
    const chosen = choose(field, name, at);
    if (chosen !== undefined && (chosen !== null || spec.tag !== undefined || spec.shape === undefined)) return chosen;
    if (spec.kind === 'array') return [made(spec.element as Field, '', at)];
    return spec.shape === undefined ? plain(spec.kind) : struct(spec.shape, at, choose);
  };
  return Object.fromEntries(
    Object.entries(shape).map(([name, field]) => [name, made(field, name, path === '' ? name : `${path}.${name}`)]),
  );
}

/** Values for kinds without a default. */
const plain = (kind: string): unknown => (kind === 'records' ? Buffer.alloc(0) : undefined);

/** Values at the limits of a type's range, and -1. */
const limits: Readonly<Record<string, readonly unknown[]>> = {
  int8: [-1, -128, 127],
  int16: [-1, -32_768, 32_767],
  uint16: [0, 65_535],
  int32: [-1, -(2 ** 31), 2 ** 31 - 1],
  uint32: [0, 2 ** 32 - 1],
  int64: [-1, -(2 ** 63), 2 ** 63],
  bigint64: [-1n, -(2n ** 63n), 2n ** 63n - 1n],
  float64: [-1, NaN, Number.MAX_VALUE],
  uuid: [ZERO_UUID, unknownId],
};

/**
 * Returns requests in which one field after another has a value at the limits of its range. `make` creates a valid request with
 * new names. `nobody` is a name that does not exist.
 */
export function variants(shape: Shape, version: number, make: () => Fields, nobody: string): Variant[] {
  return limitsOf(shape, version, make(), '').map(({ label, path, value }) => ({
    label,
    value: replaced(make(), path, named(value, nobody)) as Fields,
  }));
}

/** Makes the name of an unknown entity unique to this conversation. */
const named = (value: unknown, nobody: string): unknown =>
  value === 'nobody' ? nobody : value === LONG ? nobody.padEnd(LONG.length, 'x') : value;

interface LimitValue {
  readonly label: string;
  readonly path: readonly (string | number)[];
  readonly value: unknown;
}

function limitsOf(shape: Shape, version: number, value: Fields, above: string): LimitValue[] {
  // Apache Kafka does not have the fields `withDepartures` and `withCommits`.
  return Object.entries(shape)
    .filter(
      ([name, { spec }]) => version >= spec.since && version <= spec.until && !/^with(Departures|Commits)$/.test(name),
    )
    .flatMap(([name, field]) => {
      const label = above === '' ? name : `${above}.${name}`;
      return limitsOfField(field, version, value[name], label).map((each) => ({ ...each, path: [name, ...each.path] }));
    });
}

function limitsOfField({ spec }: Field, version: number, value: unknown, label: string): LimitValue[] {
  const own = (values: readonly unknown[]): LimitValue[] =>
    values
      .filter((each) => !Object.is(each, value))
      .map((each) => ({ label: `${label} ${shown(each)}`, path: [], value: each }));
  const nullish = version >= spec.nullableSince ? [null] : [];
  if (spec.kind === 'array') {
    const first = (value as unknown[] | null)?.[0];
    const whole = own([[], ...nullish]);
    if (first === undefined) return whole;
    const inside = limitsOfField(spec.element as Field, version, first, `${label}[0]`);
    return [
      ...whole,
      { label: `${label} the same twice`, path: [], value: [first, first] },
      ...inside.map((each) => ({ ...each, path: [0, ...each.path] })),
    ];
  }
  if (spec.shape !== undefined) {
    if (value === null) return [];
    return [...own(nullish), ...limitsOf(spec.shape, version, value as Fields, label)];
  }
  switch (spec.kind) {
    case 'bool':
      return own([value !== true]);
    case 'string':
      return own(['', 'nobody', LONG, ...nullish]);
    case 'bytes':
    case 'records':
      return own([Buffer.alloc(0), Buffer.from('made'), ...nullish]);
    default:
      return own(limits[spec.kind] ?? []);
  }
}

function replaced(value: unknown, [step, ...rest]: readonly (string | number)[], by: unknown): unknown {
  if (step === undefined) return by;
  if (Array.isArray(value)) return value.map((each, i) => (i === step ? replaced(each, rest, by) : (each as unknown)));
  const struct = value as Fields;
  return { ...struct, [step]: replaced(struct[step], rest, by) };
}

function shown(value: unknown): string {
  if (Buffer.isBuffer(value)) return value.length === 0 ? 'empty' : value.toString();
  if (Array.isArray(value)) return 'empty';
  if (value === '') return 'empty';
  if (typeof value === 'string') return value.length > 50 ? `of ${value.length} characters` : value;
  return value === 2 ** 63 ? String(2n ** 63n - 1n) : String(value);
}
