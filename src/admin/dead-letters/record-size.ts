import { configValue, type Client, type ProducerRecord } from '../../client/index.ts';

export const SIZE_LIMIT = 'max.message.bytes';
/** The header of a batch, and the smallest fields of a record. */
const BATCH_BYTES = 68;

/** A batch with this record has at least this size. */
export const bytesOf = ({ key, value, headers = [] }: ProducerRecord): number =>
  headers.reduce(
    (sum, header) => sum + 2 + header.key.length + (header.value?.length ?? 0),
    BATCH_BYTES + (key?.length ?? 0) + (value?.length ?? 0),
  );

/** Infinity if the configs of the topic cannot be read. */
export async function sizeLimitOf(client: Client, name: string): Promise<number> {
  return Number((await configValue(client, { type: 'topic', name }, SIZE_LIMIT)) ?? Infinity);
}

/** Returns a function that tells why the topic would refuse a record, as far as its configs can be read. */
export async function recordCheckOf(
  client: Client,
  name: string,
): Promise<(record: ProducerRecord) => string | undefined> {
  const maxBytes = await sizeLimitOf(client, name);
  const needsKey = (await configValue(client, { type: 'topic', name }, 'cleanup.policy'))?.includes('compact') === true;
  return (record) => {
    if (bytesOf(record) > maxBytes) return `larger than ${SIZE_LIMIT} of ${name} (${maxBytes})`;
    return needsKey && record.key === null ? `no key, which the compacted topic ${name} needs` : undefined;
  };
}
