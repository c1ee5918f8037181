/** kafka-delete-records (Kafka's DeleteRecordsCommand). */
import { deleteRecords, partitionName } from '../../../client/index.ts';
import { BROKER_FLAGS, connect } from '../connecting.ts';
import { exceptionText } from '../java/exceptions.ts';
import { listOf, object } from '../../../input/index.ts';
import { distinctPartitions, int64, PARTITION, readVersionedJson } from '../java/json-file.ts';
import type { OptionsOf } from '../options/options.ts';
import { scriptWithFlags } from '../script.ts';

const flags = {
  ...BROKER_FLAGS,
  'offset-json-file <file>': 'such as {"partitions":[{"topic":"orders","partition":0,"offset":5}]}; -1 is the end',
} as const;

const FILE = object({ partitions: listOf(object({ ...PARTITION, offset: int64 })) });

export const kafkaDeleteRecords = scriptWithFlags({
  purpose: 'Deletes the records of partitions before given offsets.',
  flags,
  async run(options: OptionsOf<typeof flags>, session) {
    const path = options.required('offset-json-file');
    const client = await connect(options, session);
    const before = readVersionedJson(session, path, FILE).partitions.map(({ topic, partition, offset }) => ({
      topic,
      partition,
      offset,
    }));
    distinctPartitions(before, path);
    session.print('Executing records delete operation');
    const results = await deleteRecords(client, before);
    session.print('Records delete operation completed:');
    // The original exits with 0 after these errors.
    for (const { error, offset, ...each } of results)
      session.print(
        `partition: ${partitionName(each)}\t${error ? `error: ${exceptionText(error)}` : `low_watermark: ${offset}`}`,
      );
  },
});
