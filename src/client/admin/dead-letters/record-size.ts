import type { Client } from '../../client.ts';
import type { ProducerRecord } from '../../producer/producer.ts';
import { configValue } from '../configs.ts';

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
