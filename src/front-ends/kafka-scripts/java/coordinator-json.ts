/** The records of the coordinators' topics in JSON, as kafka-dump-log and the formatters print them. */
import { TRANSACTION_STATUSES } from '../../../transactions/index.ts';
import type { Message } from '../../../wire/index.ts';
import type { CoordinatorLog } from '../../../wire/messages/logs/index.ts';
import { messageJson } from './message-json.ts';

export type Log = Pick<CoordinatorLog<Readonly<{ [type: string]: readonly [Message, Message] }>>, 'decode' | 'pair'>;

/** Throws WireError. `keyJson` is undefined for an unknown type, and `valueJson` for a tombstone. */
export function coordinatorJson(log: Log, key: Buffer, value: Buffer | null) {
  const record = log.decode(key, value);
  if (!('key' in record)) return { typeId: record.recordType, keyJson: undefined };
  const { type, version } = record;
  const [keyMessage, valueMessage] = log.pair(type);
  const valueJson =
    record.value === null ? undefined : withStatusName(messageJson(valueMessage, version, record.value));
  return { type, typeId: keyMessage.apiKey, keyJson: messageJson(keyMessage, 0, record.key), version, valueJson };
}

const withStatusName = (json: string): string =>
  json.replace(/(?<="transactionStatus":)-?\d+/, (id) => `"${TRANSACTION_STATUSES[Number(id)] ?? 'Unknown'}"`);
