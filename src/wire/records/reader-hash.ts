import { crc32c } from './crc32c.ts';

/**
 * Stands for a consumer in `firstFetches` of ListOffsets. It is a hash, because the right to describe a topic does not include its readers.
 * @param clientHost as a group has it: `/127.0.0.1`
 */
export const readerHash = (clientId: string, clientHost: string): number =>
  crc32c(Buffer.from(`${clientId} ${clientHost}`)) >>> 0;

/** Stands for the same consumer in a second entry, which has the offset that it fetches again and again. */
export const repeaterHash = (clientId: string, clientHost: string): number =>
  readerHash(clientId, `${clientHost} again`);
