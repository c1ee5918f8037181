/** The originals print many lists in the order of a `HashMap`. */
import { partitionName, type TopicPartition } from '../../../client/index.ts';
import { inHashMapOrder, javaHashCode } from '../../../coordinator/index.ts';

/** `Objects.hash` of numbers and strings. */
export const hashOf = (...fields: readonly (number | string)[]): number =>
  fields.reduce<number>(
    (hash, field) => (Math.imul(31, hash) + (typeof field === 'string' ? javaHashCode(field) : field)) | 0,
    1,
  );

/** @param capacity the argument of `new HashMap<>(…)` */
export const inNameOrder = <T>(items: Iterable<T>, nameOf: (item: T) => string, capacity?: number): T[] =>
  inHashMapOrder(items, (item) => javaHashCode(nameOf(item)), capacity);

/** The order of a `HashSet<Integer>`. */
export const inNumberOrder = (numbers: readonly number[]): number[] => inHashMapOrder(new Set(numbers), Number);

/** Of several items for one partition, the last counts. */
export const inPartitionOrder = <T extends TopicPartition>(items: readonly T[]): T[] =>
  inHashMapOrder(new Map(items.map((item) => [partitionName(item), item])).values(), ({ topic, partition }) =>
    hashOf(partition, topic),
  );
