/** Shows the binary records of the brokers' own topics as JSON. */
import type { ConsumedRecord } from '../../../client/index.ts';
import type { Select, ShownRecord } from '../../../schemas/readable-records/index.ts';
import { consumerOffsetsLog, shareGroupStateLog, transactionStateLog } from '../../../wire/messages/logs/index.ts';
import { WireError } from '../../../wire/index.ts';

/** With `stored`, key and value are JSON, and `stored` has their bytes. */
export type ViewedRecord = ShownRecord & { readonly stored?: ConsumedRecord };

type Decode = (record: ConsumedRecord) => Pick<ConsumedRecord, 'key' | 'value'> | undefined;

/** `JSON.stringify` has called `toJSON` of a Buffer before it calls this. */
function replacer(this: Readonly<Record<string, unknown>>, name: string, value: unknown): unknown {
  const original = this[name];
  if (Buffer.isBuffer(original)) return original.toString('base64');
  return value instanceof Map ? Object.fromEntries(value) : typeof value === 'bigint' ? String(value) : value;
}

const json = (value: unknown): Buffer | null => (value === null ? null : Buffer.from(JSON.stringify(value, replacer)));

const ofCoordinator =
  (log: typeof consumerOffsetsLog | typeof transactionStateLog | typeof shareGroupStateLog): Decode =>
  ({ key, value }) => {
    try {
      const record = key === null ? undefined : log.decode(key, value);
      if (record === undefined || !('key' in record)) return undefined;
      return { key: json({ type: record.type, ...record.key }), value: json(record.value) };
    } catch (error) {
      if (error instanceof WireError) return undefined;
      throw error;
    }
  };

const DECODERS = new Map<string, () => Decode | Promise<Decode>>([
  ['__consumer_offsets', () => ofCoordinator(consumerOffsetsLog)],
  ['__transaction_state', () => ofCoordinator(transactionStateLog)],
  ['__share_group_state', () => ofCoordinator(shareGroupStateLog)],
  [
    '__remote_log_metadata',
    async () => {
      const { decodeEvent } = await import('../../../remote/tiered/index.ts');
      return ({ key, value }) => {
        const event = value === null ? undefined : decodeEvent(value);
        return event && { key, value: json(event) };
      };
    },
  ],
]);

export const hasDecoder = (topic: string): boolean => DECODERS.has(topic);

/** @param decodeOthers is not used for these topics, whose bytes often look as if they began with a schema id */
export async function withInternalDecoded(
  topic: string,
  records: readonly ConsumedRecord[],
  decodeOthers: Select,
): Promise<readonly ViewedRecord[]> {
  const decode = await DECODERS.get(topic)?.();
  if (decode === undefined) return decodeOthers(records);
  return records.map((stored) => {
    const decoded = decode(stored);
    return decoded === undefined ? stored : { ...stored, ...decoded, stored };
  });
}
