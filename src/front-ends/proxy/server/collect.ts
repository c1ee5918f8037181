/** Collects the records for one answer. */
import * as v from 'valibot';
import { messageOf, pauseIfDue, systemClock } from '../../../base/index.ts';
import type { ConsumedRecord } from '../../../client/index.ts';
import { integer, queryOf, shaped, type Call } from './call.ts';
import type { ProxyError } from './errors.ts';
import { recordJson, type Format } from './formats.ts';
import { busy, MAX_BODY_BYTES, RECORD_BYTES } from './limits.ts';

/** What a record adds to an answer besides its key, value and headers. */
const FRAME_BYTES = 64;
/** An answer with enough bytes waits this long for the records of further partitions, ms. */
const LINGER_MS = 5;
/** The longest time for which a request whose client has gone holds its instance, ms. */
const STEP_MS = 250;
const STEP_RECORDS = 200;
/** A first record counts as at most this much, so that one of any size can pass. */
const MAX_FIRST_BYTES = 8 * MAX_BODY_BYTES;

const QUERY = v.object({ timeout: v.optional(integer(-1)), max_bytes: v.optional(integer(-1)) });

export interface Wanted {
  readonly format: Format;
  /** The time if the request names none, and its limit, ms. */
  readonly defaultMs: number;
  readonly maxMs: number;
  /** The answer does not wait for more than this. */
  readonly minBytes: number;
}

export interface Collected {
  /** A list of records, or the error of a record that cannot be decoded. */
  readonly answer: string | ProxyError;
  /** The answer covers this many of the polled records. */
  readonly count: number;
}

const sizeOf = ({ key, value, headers }: ConsumedRecord): number =>
  headers.reduce(
    (sum, each) => sum + each.key.length + (each.value?.length ?? 0),
    (key?.length ?? 0) + (value?.length ?? 0),
  );

/**
 * The first record is taken even if it exceeds `max_bytes`. The answer ends before a record that cannot be decoded.
 * @param polled gets all records that `poll` has returned, also if the call rejects
 */
export async function collect(
  call: Call,
  { format, defaultMs, maxMs, minBytes }: Wanted,
  poll: (waitMs: number) => Promise<readonly ConsumedRecord[]>,
  polled: ConsumedRecord[] = [],
): Promise<Collected> {
  const { request, caller, held } = call;
  const { timeout = -1, max_bytes: maxBytes = -1 } = shaped(QUERY, queryOf(call));
  const deadline = caller.client.deadline(Math.min(timeout < 0 ? defaultMs : timeout, maxMs));
  const texts: string[] = [];
  const result = (): Collected => ({ answer: `[${texts.join()}]`, count: texts.length });
  let [bytes, answerBytes, memory] = [0, 0, 0];
  const reserved = held.bytes;
  if (!held.set(reserved)) throw busy();
  try {
    for (let isLast = false; !isLast && !request.isAbandoned();) {
      const hasEnough = texts.length > 0 && bytes >= minBytes;
      const records = await poll(Math.min(deadline.leftMs, hasEnough ? LINGER_MS : STEP_MS));
      for (const record of records) polled.push(record);
      for (const record of records) {
        bytes += sizeOf(record);
        answerBytes += sizeOf(record) + FRAME_BYTES;
        const isFull = answerBytes > MAX_BODY_BYTES || (maxBytes > 0 && bytes > maxBytes);
        if (isFull && texts.length > 0) return result();
        const json = await recordJson(record, format, caller.schemas);
        // The text is there twice: alone, and in the answer.
        memory += sizeOf(record) + RECORD_BYTES + (typeof json === 'string' ? 2 * json.length : 0);
        if (!held.set(Math.max(reserved, texts.length > 0 ? memory : Math.min(memory, MAX_FIRST_BYTES)))) throw busy();
        if (typeof json !== 'string') return texts.length > 0 ? result() : { answer: json, count: 1 };
        texts.push(json);
        if (texts.length % STEP_RECORDS === 0) await pauseIfDue(systemClock);
      }
      isLast = deadline.leftMs === 0 || (hasEnough && records.length === 0);
    }
  } catch (error) {
    if (texts.length === 0) throw error;
    caller.logger.debug(`the HTTP proxy ends an answer early: ${messageOf(error)}`);
  }
  return result();
}
