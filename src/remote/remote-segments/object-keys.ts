import type { SegmentName } from './remote-segment.ts';

export type ObjectKind = 'log' | 'indexes' | 'rsm-manifest';

type Partition = Pick<SegmentName, 'topic' | 'topicId' | 'partition'>;

/** The start of the keys of a topic. */
export const topicPrefix = ({ topic, topicId }: Omit<Partition, 'partition'>): string => `${topic}-${topicId}/`;

/** The start of the keys of a partition. */
export const partitionPrefix = (name: Partition): string => `${topicPrefix(name)}${name.partition}/`;

/** Padded, so that the keys of a partition are in the order of their offsets. */
export const offsetInKey = (offset: number): string => String(offset).padStart(20, '0');

/** The key as in the ObjectKeyFactory of Aiven's plug-in. */
export const keyOf = (name: SegmentName, kind: ObjectKind): string =>
  `${partitionPrefix(name)}${offsetInKey(name.startOffset)}-${name.id}.${kind}`;

const KEY = /^([\w.-]+)-([\w-]{22})\/(0|[1-9]\d{0,9})\/(\d{20})-([\w-]{22})\.(log|indexes|rsm-manifest)$/;

/** Undefined for an object that belongs to no segment. */
export function parseKey(key: string): { readonly name: SegmentName; readonly kind: ObjectKind } | undefined {
  const [, topic, topicId = '', partition, offset, id = '', kind] = KEY.exec(key) ?? [];
  if (topic === undefined || !Number.isSafeInteger(Number(offset))) return undefined;
  const name = { topic, topicId, partition: Number(partition), id, startOffset: Number(offset) };
  return { name, kind: kind as ObjectKind };
}
