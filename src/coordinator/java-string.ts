/** Java's string hash and HashMap order, on which some of Kafka's responses depend. */

/** Java's `String.hashCode`: a signed 32-bit hash of the UTF-16 code units. */
export function javaHashCode(text: string): number {
  let hash = 0;
  for (let i = 0; i < text.length; i++) hash = (Math.imul(31, hash) + text.charCodeAt(i)) | 0;
  return hash;
}

/** The items in the iteration order of a Java `HashMap` into which they were inserted in the given order. */
export function inHashMapOrder<T>(items: Iterable<T>, hashCode: (item: T) => number, initialCapacity = 16): T[] {
  const all = [...items];
  if (all.length < 2) return all;
  let buckets = 1;
  while (buckets < initialCapacity) buckets *= 2;
  while (all.length > buckets * 0.75) buckets *= 2;
  return inBucketOrder(all, hashCode, buckets);
}

/** The same for a table with this number of buckets, a power of two. */
export function inBucketOrder<T>(items: readonly T[], hashCode: (item: T) => number, buckets: number): T[] {
  const placed = items.map((item) => {
    const hash = hashCode(item);
    return { item, bucket: (hash ^ (hash >>> 16)) & (buckets - 1) };
  });
  return placed.sort((a, b) => a.bucket - b.bucket).map(({ item }) => item);
}
