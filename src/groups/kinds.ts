/** The table of the kinds of group. The code of a kind that few brokers use is loaded with its first request or record. */
import { assert } from '../base/index.ts';
import { classicKind } from './classic/classic-kind.ts';
import { consumerKind } from './consumer/consumer-kind.ts';
import type { GroupKind, ModernGroupKind, RequestHandler } from './group-kind.ts';
import type { GroupApi } from './group-requests.ts';
import type { GroupType, ModernGroupType } from './group.ts';
import type { ModernRecord } from './modern/modern-group.ts';

interface Entry {
  readonly type: ModernGroupType;
  /** The first two bytes of its records' keys. */
  readonly recordTypes: readonly number[];
  /** Undefined until `lazy.load` has finished. */
  kind?: ModernGroupKind;
  readonly lazy?: { readonly apis: readonly GroupApi[]; load(): Promise<ModernGroupKind> };
}

const MODERN_KINDS: readonly Entry[] = [
  { type: 'consumer', recordTypes: [3, 4, 5, 6, 7, 8, 16], kind: consumerKind },
  {
    type: 'share',
    recordTypes: [10, 11, 12, 13, 14, 15],
    lazy: {
      apis: [
        'shareGroupHeartbeat',
        'describeShareGroup',
        'listSharePartitions',
        'beginShareInitialization',
        'beginShareDeletion',
      ],
      load: async () => (await import('./share/share-kind.ts')).shareKind,
    },
  },
  {
    type: 'streams',
    recordTypes: [17, 19, 20, 21, 22, 23],
    lazy: {
      apis: ['streamsGroupHeartbeat', 'describeStreamsGroup'],
      load: async () => (await import('./streams/streams-kind.ts')).streamsKind,
    },
  },
];

function load(entry: Entry | undefined): Promise<void> | undefined {
  if (entry?.kind !== undefined) return undefined;
  return entry?.lazy?.load().then((kind) => {
    entry.kind = kind;
  });
}

const entryOfRecordType = (recordType: number): Entry | undefined =>
  MODERN_KINDS.find(({ recordTypes }) => recordTypes.includes(recordType));

/** Loads the kind that handles this API. Returns undefined if nothing must be loaded. */
export const loadKindOfApi = (api: GroupApi): Promise<void> | undefined =>
  load(MODERN_KINDS.find(({ lazy }) => lazy?.apis.includes(api)));

/** Loads the kind that has this record type. Returns undefined if nothing must be loaded. */
export const loadKindOfRecordType = (recordType: number): Promise<void> | undefined =>
  load(entryOfRecordType(recordType));

export const kindOfRecordType = (recordType: number): ModernGroupKind | undefined =>
  entryOfRecordType(recordType)?.kind;

export function modernKind(type: ModernGroupType): ModernGroupKind {
  const kind = MODERN_KINDS.find((entry) => entry.type === type)?.kind;
  assert(kind !== undefined, 'a kind is loaded before its groups exist');
  return kind;
}

export const kindOf = (type: GroupType): GroupKind => (type === 'classic' ? classicKind : modernKind(type));

export const groupTypeOf = ({ type }: ModernRecord): ModernGroupType =>
  type.slice(0, type.indexOf('Group')) as ModernGroupType;

export const loadedKinds = (): GroupKind[] => [classicKind, ...MODERN_KINDS.flatMap(({ kind }) => kind ?? [])];

/** Undefined for the requests that all kinds share. */
export function handlerOf<A extends GroupApi>(api: A): RequestHandler<A> | undefined {
  let handler: RequestHandler<A> | undefined = classicKind.requests[api];
  for (const { kind } of MODERN_KINDS) handler ??= kind?.requests[api];
  return handler;
}
