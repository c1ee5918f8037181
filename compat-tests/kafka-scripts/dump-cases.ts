/** Cases for kafka-dump-log, on the files that a broker has left after all other cases. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Case } from './case.ts';

const FIRST = '00000000000000000000';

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
  ].map((rest) => ({ line: `dump-log --files ${rest}` }));
}
