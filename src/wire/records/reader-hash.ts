import { crc32c } from './crc32c.ts';

/**
 * Stands for a consumer in `firstFetches` of ListOffsets. It is a hash, because the right to describe a topic does not include its readers.
 * @param clientHost as a group has it: `/127.0.0.1`
 */
export const readerHash = (clientId: string, clientHost: string): number =>
  crc32c(Buffer.from(`${clientId} ${clientHost}`)) >>> 0;

/**
 * What a further entry tells of a consumer. `again`: it fetches this offset again and again. `silent`: it is connected, but no longer
 * fetches. `ended`: several of its connections have begun at this offset, or have repeated it, and are closed.
 */
export type ReaderSign = 'again' | 'silent' | 'ended';

/** Stands for the same consumer in such an entry. */
export const signHash = (clientId: string, clientHost: string, sign: ReaderSign): number =>
  readerHash(clientId, `${clientHost} ${sign}`);
