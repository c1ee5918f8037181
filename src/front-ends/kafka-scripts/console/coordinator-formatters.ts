/** Print the records of the internal topics as JSON, without line ends (Kafka's CoordinatorRecordMessageFormatter). */
import { consumerOffsetsLog, shareGroupStateLog, transactionStateLog } from '../../../wire/messages/logs/index.ts';
import { fail } from '../failures.ts';
import { coordinatorJson, type Log } from '../java/coordinator-json.ts';
import type { Formatter } from './formatter.ts';
import { WireError } from '../../../wire/index.ts';

const formatterOf =
  (log: Log, types: RegExp): Formatter =>
  ({ key, value, offset }, pieces) => {
    if (key === null) return;
    try {
      const { type, typeId, keyJson, version, valueJson } = coordinatorJson(log, key, value);
      if (type === undefined || !types.test(type)) return;
      const valueText = valueJson === undefined ? 'null' : `{"version":${version},"data":${valueJson}}`;
      pieces.push(Buffer.from(`{"key":{"type":${typeId},"data":${keyJson}},"value":${valueText}}`));
    } catch (error) {
      if (!(error instanceof WireError)) throw error;
      fail(`Could not read record at offset ${offset} due to: ${error.message}`, 'java.lang.RuntimeException');
    }
  };

const offsets = formatterOf(consumerOffsetsLog, /OffsetCommit$/);
const groups = formatterOf(consumerOffsetsLog, /^GroupMetadata$/);
const transactions = formatterOf(transactionStateLog, /^/);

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
