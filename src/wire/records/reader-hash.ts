import { crc32c } from './crc32c.ts';

/**
 * Stands for a consumer in `firstFetches` of ListOffsets. It is a hash, because the right to describe a topic does not include its readers.
 * @param clientHost as a group has it: `/127.0.0.1`
 */
export const readerHash = (clientId: string, clientHost: string): number =>
  crc32c(Buffer.from(`${clientId} ${clientHost}`)) >>> 0;
