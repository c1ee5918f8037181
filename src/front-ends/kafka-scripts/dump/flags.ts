import type { OptionsOf } from '../options/options.ts';

export const flags = {
  'files <file,…>': 'segments, indexes and snapshots; required',
  'deep-iteration': 'also prints a line for each record',
  'print-data-log': 'also prints keys and values',
  'skip-record-metadata': 'prints only keys and values of the records',
  'max-bytes <bytes>': 'reads only the start of each segment',
  'key-decoder-class [class]': 'StringDecoder, IntegerDecoder or LongDecoder of org.apache.kafka.tools.api',
  'value-decoder-class [class]': 'likewise',
  'offsets-decoder': 'for __consumer_offsets',
  'transaction-log-decoder': 'for __transaction_state',
  'share-group-state-decoder': 'for __share_group_state',
  'cluster-metadata-decoder': 'for __cluster_metadata',
  'remote-log-metadata-decoder': 'for __remote_log_metadata',
  'verify-index-only': 'compares an index with its segment, and does not print it',
  'index-sanity-check': 'checks only the size and the order of an index',
  'max-message-size <bytes>': 'has no effect',
} as const;

export type DumpOptions = OptionsOf<typeof flags>;
