/** Builds the error responses of all APIs from the definitions of their messages. */
import { ErrorCode } from './errors.ts';
import type { Field, Infer, Input, Message, MessagePair, Shape } from './schema.ts';

type Struct = Readonly<Record<string, unknown>>;

/** An error code, alone or with a message. */
export type ApiError = number | { readonly errorCode: number; readonly errorMessage: string | null };

/** How the error response of an API differs from the general rule. */
interface Exception {
  /** Whether the entries get the error too, although the response has an error code of its own. */
  readonly repeatsInEntries?: boolean;
  /** Values of fields instead of their defaults, at any depth. */
  readonly values?: Struct;
  /** The entries of a request that has more than one list of them. */
  readonly entries?: (request: Readonly<Record<string, readonly Struct[] | undefined>>) => readonly unknown[];
}

const NO_TOKEN_OWNER = {
  principalType: 'User',
  principalName: 'ANONYMOUS',
  tokenRequesterPrincipalType: 'User',
  tokenRequesterPrincipalName: 'ANONYMOUS',
};

const EXCEPTIONS: Readonly<Record<string, Exception>> = {
  AllocateProducerIdsResponse: { values: { producerIdStart: -1 } },
  AlterPartitionReassignmentsResponse: { repeatsInEntries: true },
  AlterReplicaLogDirsResponse: { entries: ({ dirs = [] }) => dirs.flatMap(({ topics }) => topics) },
  AlterUserScramCredentialsResponse: {
    entries: ({ deletions = [], upsertions = [] }) =>
      [...new Set([...deletions, ...upsertions].map(({ name }) => name))].sort(),
  },
  CreateDelegationTokenResponse: {
    values: { ...NO_TOKEN_OWNER, issueTimestampMs: -1, expiryTimestampMs: -1, maxTimestampMs: -1 },
  },
  DeleteRecordsResponse: { values: { lowWatermark: -1 } },
  DescribeClientQuotasResponse: { values: { entries: null } },
  DescribeUserScramCredentialsResponse: { repeatsInEntries: true, entries: () => [''] },
  ElectLeadersResponse: { repeatsInEntries: true },
  FetchResponse: { values: { highWatermark: -1 } },
  FindCoordinatorResponse: { values: { nodeId: -1, port: -1 } },
  InitProducerIdResponse: { values: { producerEpoch: -1 } },
  OffsetFetchResponse: { values: { committedOffset: -1, metadata: '' } },
  ProduceResponse: { values: { baseOffset: -1 } },
  StreamsGroupHeartbeatResponse: {
    values: { activeTasks: null, standbyTasks: null, warmupTasks: null, partitionsByUserEndpoint: null },
  },
};

/** The fields that identify an entry. Those in one list have the same meaning in different messages. */
const IDENTIFIERS: ReadonlyMap<string, readonly string[]> = new Map(
  [
    ['partitionIndex', 'partition', 'index', 'partitionId'],
    ['name', 'topic', 'topicName', 'user', 'key', 'groupId', 'transactionalId'],
    ...['topicId', 'resourceType', 'resourceName', 'entity', 'producerId', 'memberId', 'groupInstanceId'].map(
      (name) => [name],
    ),
  ].flatMap((names) => names.map((name) => [name, [name, ...names]] as const)),
);

/**
 * The response to a request that fails as a whole, as `getErrorResponse` of Kafka's request classes builds it. The entries get the
 * error only if this version of the response has no error code of its own.
 */
export function errorResponse<Q extends Message, P extends Message>(
  { response }: MessagePair<Q, P>,
  version: number,
  request: Partial<Infer<Q>>,
  error: ApiError,
): Input<P> {
  const builder = new Builder(response, version, error);
  const hasEntries = builder.exception.repeatsInEntries === true || !builder.has(response.shape['errorCode']);
  return builder.struct(response.shape, {}, hasEntries ? builder.entriesOf(request) : [], true) as Input<P>;
}

/** A response in which each topic, partition, group or resource of `request` has the error. The response itself has none. */
export function entryErrors<Q extends Message, P extends Message>(
  { response }: MessagePair<Q, P>,
  version: number,
  request: Partial<Infer<Q>>,
  error: ApiError,
): Input<P> {
  const builder = new Builder(response, version, error);
  return builder.struct(response.shape, {}, builder.entriesOf(request), false) as Input<P>;
}

class Builder {
  readonly exception: Exception;
  readonly #version: number;
  readonly #error: Exclude<ApiError, number>;

  constructor({ name }: Message, version: number, error: ApiError) {
    this.exception = EXCEPTIONS[name] ?? {};
    this.#version = version;
    this.#error = typeof error === 'number' ? { errorCode: error, errorMessage: null } : error;
  }

  has(field: Field | undefined): boolean {
    return field !== undefined && field.spec.since <= this.#version && this.#version <= field.spec.until;
  }

  entriesOf(request: object): readonly unknown[] {
    return this.exception.entries?.(request as never) ?? firstList(request);
  }

  /** @param entry the entry of the request that the struct answers; `below` are the entries in it */
  struct(shape: Shape, entry: Struct, below: readonly unknown[], fails: boolean): Struct {
    const { values = {} } = this.exception;
    const valueOf = (name: string, field: Field): unknown => {
      if (isErrorCode(name)) return fails ? this.#error.errorCode : ErrorCode.NONE;
      if (name in values) return values[name];
      const known = name === 'errorMessage' && fails ? this.#error.errorMessage : identifier(name, entry);
      return known ?? this.#default(field, below);
    };
    const fields = Object.entries(shape).filter(([, field]) => this.has(field));
    return Object.fromEntries(fields.map(([name, field]) => [name, valueOf(name, field)]));
  }

  #default({ spec }: Field, entries: readonly unknown[]): unknown {
    if (spec.kind === 'array') return this.#entries(spec.element?.spec.shape ?? {}, entries);
    if (spec.kind === 'records') return Buffer.alloc(0);
    if (spec.nullableSince <= this.#version) return null;
    return spec.kind === 'struct' ? this.struct(spec.shape ?? {}, {}, [], false) : spec.default;
  }

  #entries(shape: Shape, entries: readonly unknown[]): Struct[] {
    if (!hasErrorCode(shape)) return [];
    return entries.map((entry) => {
      if (typeof entry === 'object' && entry !== null)
        return this.struct(shape, entry as Struct, firstList(entry), true);
      // Some requests list plain names or partition numbers.
      return this.struct(shape, { [typeof entry === 'number' ? 'partition' : 'name']: entry }, [], true);
    });
  }
}

const identifier = (name: string, entry: Struct): unknown =>
  IDENTIFIERS.get(name)
    ?.map((each) => entry[each])
    .find((value) => value !== undefined);

const firstList = (struct: object): readonly unknown[] =>
  Object.values(struct).find((value): value is unknown[] => Array.isArray(value) && value.length > 0) ?? [];

/** Whether a field with this name holds the error code of its struct. */
export const isErrorCode = (name: string): boolean => name === 'errorCode' || name === 'partitionErrorCode';

const hasErrorCode = (shape: Shape): boolean =>
  Object.entries(shape).some(([name, { spec }]) => isErrorCode(name) || hasErrorCode(spec.element?.spec.shape ?? {}));
