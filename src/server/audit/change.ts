import type { AuditDetails } from '../../base/index.ts';
import type { MetadataImage } from '../../metadata/index.ts';
import { ErrorCode, type Infer, type Input, type Message, type MessagePair } from '../../wire/index.ts';

/** What a request did or tried to do to one resource. */
export interface Change {
  readonly resource: string;
  /** Undefined if the response does not tell. Messages of errors are left out, because they may quote secret values. */
  readonly errorCode: number | undefined;
  readonly details?: AuditDetails;
}

/** Lists the changes of the requests of one API. */
export interface ChangeReader {
  readonly apiKey: number;
  /** @param response empty if the request got none */
  readonly read: (request: unknown, response: unknown, image: MetadataImage) => readonly Change[];
}

export function changesOf<Q extends Message, P extends Message>(
  { request }: MessagePair<Q, P>,
  read: (request: Infer<Q>, response: Partial<Input<P>>, image: MetadataImage) => readonly Change[],
): ChangeReader {
  return {
    apiKey: request.apiKey,
    read: (body, response, image) => read(body as Infer<Q>, response as Partial<Input<P>>, image),
  };
}

export interface Result {
  readonly errorCode?: number | undefined;
}

/** Returns a function that finds the error code of a result by its key. */
export function codesBy<R extends Result>(
  results: readonly R[] | undefined,
  keyOf: (result: R) => string | null | undefined,
): (key: string) => number | undefined {
  const codes = new Map(results?.map((each) => [keyOf(each), each.errorCode ?? ErrorCode.NONE]));
  return (key) => codes.get(key);
}

interface TopicRequest {
  readonly topic: string;
  /** The requested value of each partition. */
  readonly values: readonly (readonly [partition: number, value: string | number | null])[];
}

interface TopicResult {
  readonly topic: string | undefined;
  readonly partitions: readonly (Result & { readonly partitionIndex?: number | undefined })[] | undefined;
}

/**
 * One change for each topic and result, with the values by partition as its details.
 * @param group makes the group the resource, and the topic a detail
 */
export function partitionChanges(
  requested: readonly TopicRequest[],
  { errorCode: ofAll, topics = [] }: Result & { readonly topics: readonly TopicResult[] | undefined },
  group?: string,
): Change[] {
  const codes = new Map<string, number>();
  for (const { topic, partitions = [] } of topics)
    for (const { partitionIndex, errorCode = ErrorCode.NONE } of partitions)
      codes.set(`${partitionIndex} ${topic}`, errorCode);
  return requested.flatMap(({ topic, values }) => {
    const byCode = new Map<number | undefined, [string, string | number | null][]>();
    for (const [partition, value] of values) {
      const errorCode = failure(ofAll) ?? codes.get(`${partition} ${topic}`);
      const details = byCode.get(errorCode) ?? (group === undefined ? [] : [['topic', topic]]);
      details.push([String(partition), value]);
      byCode.set(errorCode, details);
    }
    const resource = group === undefined ? `Topic:${topic}` : `Group:${group}`;
    return [...byCode].map(([errorCode, details]) => ({ resource, errorCode, details }));
  });
}

/** The error of a whole response, which replaces those of its parts. */
export const failure = (errorCode: number | undefined): number | undefined =>
  errorCode === ErrorCode.NONE ? undefined : errorCode;

export const nameOfCode = (codes: Readonly<Record<string, number>>, code: number | undefined): string =>
  Object.keys(codes).find((name) => codes[name] === code) ?? String(code);
