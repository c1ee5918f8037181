/** Print the records of the internal topics as JSON, without line ends (Kafka's CoordinatorRecordMessageFormatter). */
import { isError } from '../../base/index.ts';
import { TRANSACTION_STATUSES } from '../../transactions/index.ts';
import type { Message } from '../../wire/index.ts';
import {
  consumerOffsetsLog,
  shareGroupStateLog,
  transactionStateLog,
  type UnknownRecord,
} from '../../wire/messages/logs/index.ts';
import { fail } from '../failures.ts';
import { messageJson } from '../java/message-json.ts';
import type { Formatter } from './formatter.ts';

interface Log {
  decode(
    key: Buffer,
    value: Buffer | null,
  ):
    { readonly type: string; readonly key: unknown; readonly version: number; readonly value: unknown } | UnknownRecord;
  pair(type: string): readonly [key: Message, value: Message];
}

const formatterOf =
  (log: Log, types: RegExp, reworded = (json: string): string => json): Formatter =>
  ({ key, value, offset }, pieces) => {
    if (key === null) return;
    const record = decoded(log, key, value, offset);
    if (!('key' in record) || !types.test(record.type)) return;
    const [keyMessage, valueMessage] = log.pair(record.type);
    const keyJson = `{"type":${keyMessage.apiKey},"data":${messageJson(keyMessage, 0, record.key)}}`;
    const valueJson =
      record.value === null
        ? 'null'
        : `{"version":${record.version},"data":${messageJson(valueMessage, record.version, record.value)}}`;
    pieces.push(Buffer.from(`{"key":${keyJson},"value":${reworded(valueJson)}}`));
  };

function decoded(log: Log, key: Buffer, value: Buffer | null, offset: number): ReturnType<Log['decode']> {
  try {
    return log.decode(key, value);
  } catch (error) {
    if (!isError(error, 'WireError')) throw error;
    return fail(`Could not read record at offset ${offset} due to: ${error.message}`, 'java.lang.RuntimeException');
  }
}

const offsets = formatterOf(consumerOffsetsLog, /OffsetCommit$/);
const groups = formatterOf(consumerOffsetsLog, /^GroupMetadata$/);
const transactions = formatterOf(transactionStateLog, /^/, (json) =>
  json.replace(/(?<="transactionStatus":)-?\d+/, (code) => `"${TRANSACTION_STATUSES[Number(code)] ?? 'Unknown'}"`),
);

const PACKAGE = 'org.apache.kafka.tools.consumer';

/** By the names of their classes. Those of releases before 4.0 print the present format too. */
export const COORDINATOR_FORMATTERS: ReadonlyMap<string, Formatter> = new Map([
  [`${PACKAGE}.OffsetsMessageFormatter`, offsets],
  [`${PACKAGE}.GroupMetadataMessageFormatter`, groups],
  [`${PACKAGE}.TransactionLogMessageFormatter`, transactions],
  [`${PACKAGE}.ShareGroupMessageFormatter`, formatterOf(consumerOffsetsLog, /^ShareGroup/)],
  [`${PACKAGE}.group.share.ShareGroupStateMessageFormatter`, formatterOf(shareGroupStateLog, /^/)],
  ['kafka.coordinator.group.GroupMetadataManager$OffsetsMessageFormatter', inLines(offsets)],
  ['kafka.coordinator.group.GroupMetadataManager$GroupMetadataMessageFormatter', inLines(groups)],
  ['kafka.coordinator.transaction.TransactionLog$TransactionLogMessageFormatter', inLines(transactions)],
]);

/** The older classes ended each record with a line end. */
function inLines(formatter: Formatter): Formatter {
  return (record, pieces) => {
    const { length } = pieces;
    formatter(record, pieces);
    if (pieces.length > length) pieces.push(Buffer.from('\n'));
  };
}
