/** Generates requests with very long arrays from the schemas of all supported APIs. */
import { defaults, encodeRequestFrame, type Field, type Message } from '../../../src/wire/index.ts';
import { ZERO_UUID } from '../../../src/base/index.ts';
import { apis } from '../../../src/wire/messages/index.ts';

export interface LongArrayRequest {
  /** For example `Metadata v13 topics, existing`. */
  readonly name: string;
  readonly frame: Buffer;
}

const ELEMENTS = 50_000;

/** An existing topic. Its description in a response may be much longer than its name in the request. */
export interface ExistingTopic {
  readonly name: string;
  readonly topicId: string;
}

/**
 * Generates two frames for each array in the newest version of each API: in one, all elements name the existing topic; in the other, each
 * names a different topic that does not exist.
 */
export function* longArrays(
  existing: ExistingTopic,
  isSupported: (apiKey: number) => boolean,
): Generator<LongArrayRequest> {
  for (const { name, apiKey, request } of apis.values()) {
    if (!isSupported(apiKey)) continue;
    const version = request.versions[1];
    for (const [field, array] of Object.entries(request.shape)) {
      if (array.spec.kind !== 'array' || version < array.spec.since || version > array.spec.until) continue;
      for (const topics of ['existing', 'missing'] as const) {
        const value = {
          ...(defaults(request, version) as object),
          ...harmlessValues(request, version),
          [field]: Array.from({ length: ELEMENTS }, (_, i) =>
            element(
              array.spec.element as Field,
              version,
              topics === 'existing' ? existing : { ...existing, name: `n${i}`, topicId: ZERO_UUID },
            ),
          ),
        };
        yield { name: `${name} v${version} ${field}, ${topics}`, frame: encoded(request, version, value) };
      }
    }
  }
}

function encoded(request: Message, version: number, value: object): Buffer {
  return Buffer.concat(encodeRequestFrame(request, version, { correlationId: 1, clientId: 'arrays' }, value as never));
}

/** Returns field values with which the broker responds immediately and changes nothing. */
function harmlessValues(request: Message, version: number): object {
  const values: Readonly<Record<string, unknown>> = {
    acks: 1,
    maxWaitMs: 0,
    groupId: 'arrays',
    allowAutoTopicCreation: false,
    validateOnly: true,
  };
  const isInVersion = ({ spec }: Field): boolean => version >= spec.since && version <= spec.until;
  return Object.fromEntries(
    Object.entries(values).filter(([name]) => request.shape[name] !== undefined && isInVersion(request.shape[name])),
  );
}

/** Returns an array element that names the topic in each string and id, and has one element in each nested array. */
function element({ spec }: Field, version: number, existing: ExistingTopic): unknown {
  if (spec.kind === 'string') return existing.name;
  if (spec.kind === 'uuid') return existing.topicId;
  if (spec.kind === 'array') return [element(spec.element as Field, version, existing)];
  if (spec.kind === 'records') return Buffer.alloc(0);
  if (spec.kind !== 'struct') return spec.default;
  return Object.fromEntries(
    Object.entries(spec.shape ?? {})
      .filter(([, inner]) => version >= inner.spec.since && version <= inner.spec.until && inner.spec.tag === undefined)
      .map(([field, inner]) => [field, field === 'resourceType' ? 2 : element(inner, version, existing)]),
  );
}
