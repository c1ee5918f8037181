/** Cases for kafka-dump-log, on the files that a broker has left after all other cases. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { encodeEvent, eventsOfCopy } from '../../../src/remote/tiered/index.ts';
import { buildBatch } from '../../../src/wire/records/index.ts';
import type { Case } from './case.ts';

const FIRST = '00000000000000000000';

/** A segment of `__remote_log_metadata`. */
function remoteEvents(): Buffer {
  const events = eventsOfCopy({
    topic: 'orders',
    topicId: 'MkU3OEVBNTcwNTJENDM2Qg',
    partition: 2,
    id: '4L6g3nShT-eMCtK--X86sw',
    startOffset: 5,
    endOffset: 19,
    maxTimestampMs: 1_000,
    brokerId: 3,
    eventTimestampMs: 2_000,
    leaderEpochs: [0, 4].map((epoch) => ({ epoch, startOffset: 5 + epoch })),
    sizeInBytes: 700,
    isTransactionIndexEmpty: true,
  });
  const deletions = (['delete started', 'delete finished'] as const).flatMap((state) =>
    events.slice(1).map((event) => ({ ...event, state, customMetadata: Buffer.alloc(3) })),
  );
  const values = [...events, ...deletions].map(encodeEvent);
  return buildBatch({
    baseOffset: 0,
    records: values.map((value) => ({ key: null, value, headers: [], timestampMs: 1 })),
  });
}

export function dumpCases(dataFolder: string, scratch: string): Case[] {
  const all = readdirSync(dataFolder, { recursive: true, encoding: 'utf8' }).sort();
  const files = (pattern: RegExp): string =>
    all
      .filter((path) => pattern.test(path))
      .map((path) => join(dataFolder, path))
      .join();
  const segment = readFileSync(join(dataFolder, 'numbers-0', `${FIRST}.log`));
  const damaged = (name: string, content: Buffer): string => {
    writeFileSync(join(scratch, name), content);
    return join(scratch, name);
  };
  return [
    files(/^(orders-1|ledger\w*-\d)\/.*\.(log|snapshot|txnindex)$/),
    `${files(/^(cAa-0|ledger\w*-\d)\/.*\.log$/)} --print-data-log`,
    `${files(/^ledgerAa-0\/.*\.log$/)} --print-data-log --skip-record-metadata`,
    `${files(/^cAa-0\/.*\.log$/)} --deep-iteration --max-bytes 200`,
    `${files(/^numbers-0\/.*\.log$/)} --key-decoder-class org.apache.kafka.tools.api.StringDecoder`,
    files(/^(numbers-0|__consumer_offsets-\d)\/.*\.(time)?index$/),
    `${files(/^__consumer_offsets-\d\/.*\.(time)?index$/)} --index-sanity-check`,
    `${files(/^__consumer_offsets-\d\/.*\.(time)?index$/)} --verify-index-only`,
    `${files(/^__consumer_offsets-\d\/.*\.log$/)} --offsets-decoder`,
    `${files(/^__transaction_state-\d\/.*\.log$/)} --transaction-log-decoder`,
    `${files(/^__share_group_state-\d\/.*\.log$/)} --share-group-state-decoder`,
    `${files(/^(__cluster_metadata-0\/.*\.(log|checkpoint)|bootstrap.checkpoint)$/)} --cluster-metadata-decoder`,
    `${files(/^meta.properties$/)},${damaged('1.log', segment.subarray(0, -1))}`,
    `${damaged('2.log', Buffer.from(segment).fill(1, segment.length - 3, segment.length - 2))} --deep-iteration`,
    damaged('3.log', Buffer.concat([segment, Buffer.alloc(99, 0xff)])),
    join(scratch, '4.log'),
    `${damaged('5.log', remoteEvents())} --remote-log-metadata-decoder`,
  ].map((rest) => ({ line: `dump-log --files ${rest}` }));
}
