import { Histogram } from '../base/index.ts';
import { ErrorCode } from '../wire/index.ts';

/** Refusals that Apache Kafka does not count as failed requests (ReplicaManager.appendToLocalLog). */
const EXPECTED_ERRORS: ReadonlySet<number> = new Set([
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.MESSAGE_TOO_LARGE,
  ErrorCode.RECORD_LIST_TOO_LARGE,
  ErrorCode.CORRUPT_MESSAGE,
  ErrorCode.KAFKA_STORAGE_ERROR,
]);

export const isFailedAppend = (errorCode: number): boolean => !EXPECTED_ERRORS.has(errorCode);

/** Traffic counters of a topic (Kafka's BrokerTopicMetrics). */
export class TopicTraffic {
  /** Size of appended batches as received, compressed or not. */
  bytesIn = 0;
  recordsIn = 0;
  bytesOut = 0;
  /** Number of offsets read; more than the number of records if the log has gaps. */
  recordsOut = 0;
  /** Number of rejected batches. */
  refused = 0;
  /** Number of attempts to append, and of those for which `isFailedAppend` holds. */
  appends = 0;
  failedAppends = 0;
}

/** Traffic of all topics since startup, including deleted ones. */
export class BrokerTraffic extends TopicTraffic {
  /** Size of batches as received, in bytes. */
  readonly batchBytes = new Histogram([256, 1_024, 4_096, 16_384, 65_536, 262_144, 1_048_576, 4_194_304, 16_777_216]);
}
