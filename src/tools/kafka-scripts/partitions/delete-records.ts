/** kafka-delete-records (Kafka's DeleteRecordsCommand). */
import { deleteRecords, partitionName } from '../../../client/index.ts';
import { BROKER_FLAGS, connect } from '../connecting.ts';
import { exceptionText } from '../java/exceptions.ts';
import { distinctPartitions, readVersionedJson } from '../java/json-file.ts';
import type { OptionsOf } from '../options/options.ts';
import { scriptWithFlags } from '../script.ts';

const flags = {
  ...BROKER_FLAGS,
  'offset-json-file <file>': 'such as {"partitions":[{"topic":"orders","partition":0,"offset":5}]}; -1 is the end',
} as const;

export const kafkaDeleteRecords = scriptWithFlags({
  purpose: 'Deletes the records of partitions before given offsets.',
  flags,
  async run(options: OptionsOf<typeof flags>, session) {
    const path = options.required('offset-json-file');
    const client = await connect(options, session);
    const before = readVersionedJson(session, path)
      .field('partitions')
      .items()
      .map((each) => ({ ...each.partition(), offset: each.field('offset').integer(64) }));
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
