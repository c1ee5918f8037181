import { TopicReader, type StoredRecord } from '../access/reading.ts';
import type { TestTarget } from '../access/target.ts';
import type { ReceivedRecord, RecordMethods } from '../api/index.ts';
import type { Activity } from '../waits/waiting.ts';
import { describeMatch, matcher } from './matching.ts';
import { produce } from './producing.ts';

export function recordMethods(target: TestTarget, activity: Activity): RecordMethods {
  return {
    produce: (topic, ...records) => produce(target, topic, records),
    records: async (topic) => (await new TopicReader(topic).next(target)).map(received),
    async waitForRecords(topic, match = {}, { count = 1, timeout } = {}) {
      const matches = matcher(match);
      const reader = new TopicReader(topic);
      const found: ReceivedRecord[] = [];
      let others = 0;
      return activity.until(
        async () => {
          for (const record of (await reader.next(target)).map(received)) {
            if (matches(record)) found.push(record);
            else others++;
          }
          return found.length >= count ? found : undefined;
        },
        {
          timeout,
          missing: () => `${topic} has ${found.length} of ${count} ${describeMatch(match)}, and ${others} others`,
        },
      );
    },
  };
}

function received(record: StoredRecord): ReceivedRecord {
  const { topic, partition, offset, timestampMs, key, value, headers } = record;
  return {
    topic,
    partition,
    offset,
    timestamp: timestampMs,
    key: key?.toString() ?? null,
    value: value?.toString() ?? null,
    headers: Object.fromEntries(headers.map((header) => [header.key, header.value?.toString() ?? ''])),
    keyBytes: key && new Uint8Array(key),
    valueBytes: value && new Uint8Array(value),
  };
}
