import { ErrorCode } from '../../wire/index.ts';
import { offsetsText, type IncidentOptions } from '../incident.ts';
import { KafkaError } from '../kafka-error.ts';
import { partitionName } from '../partitions.ts';
import type { FetchedPartition, OffsetRange } from './fetched-records.ts';

export const NO_EPOCH = -1;

export interface CursorOptions extends IncidentOptions {
  /** Where to continue if an offset is outside the log; `none` fails. By default at the nearer end of the log. */
  readonly offsetReset?: 'earliest' | 'latest' | 'none' | undefined;
}

/** The position of a reader in one partition. It reports each move that skips or repeats offsets. */
export class Cursor implements OffsetRange {
  readonly topic: string;
  readonly topicId: string | undefined;
  readonly partition: number;
  offset: number;
  leaderEpoch: number;
  end: number;
  /** Whether a request for it is in progress, or its response is not yet decoded. */
  isBusy = false;
  /** Set while responses are empty although the reader expects records: the time of the first one, and the log end that it named. */
  stall: { readonly since: number; readonly logEnd: number } | undefined;
  readonly #options: CursorOptions;

  constructor(range: OffsetRange, options: CursorOptions) {
    this.topic = range.topic;
    this.topicId = range.topicId;
    this.partition = range.partition;
    this.offset = range.offset;
    this.leaderEpoch = range.leaderEpoch ?? NO_EPOCH;
    this.end = range.end;
    this.#options = options;
  }

  get range(): OffsetRange & { readonly leaderEpoch: number } {
    const { topic, topicId, partition, offset, leaderEpoch, end } = this;
    return { topic, topicId, partition, offset, leaderEpoch, end };
  }

  moveTo(offset: number, leaderEpoch = NO_EPOCH): void {
    this.offset = offset;
    this.leaderEpoch = leaderEpoch;
    this.stall = undefined;
  }

  /** Goes back to the last offset that the leader's log has in common with the records read (KIP-320). Throws KafkaError. */
  diverge({ epoch, endOffset }: FetchedPartition['divergingEpoch']): void {
    if (endOffset < this.offset) {
      const detail = `the log was truncated: it no longer has the records that were read at ${offsetsText(endOffset, this.offset)}`;
      if (this.#options.offsetReset === 'none') throw this.#outOfRange(detail);
      this.#reportLoss(`${detail}; reading continues at offset ${endOffset}`);
    }
    this.moveTo(Math.min(this.offset, endOffset), epoch);
  }

  /** Handles OFFSET_OUT_OF_RANGE. Throws KafkaError. */
  reset(logStart: number, logEnd: number): void {
    const { offset } = this;
    const { offsetReset } = this.#options;
    // The leader gives the same error for a leader epoch that it does not know.
    if (offset >= logStart && offset <= logEnd) return this.moveTo(offset);
    if (offsetReset === 'none')
      throw this.#outOfRange(`offset ${offset} is outside the log, which starts at ${logStart} and ends at ${logEnd}`);
    const isEarliest = offsetReset === undefined ? offset < logStart : offsetReset === 'earliest';
    const next = isEarliest ? logStart : logEnd;
    const cause =
      offset < logStart
        ? `the records at ${offsetsText(offset, logStart)} were deleted before they were read`
        : `offset ${offset} is after the end of the log at ${logEnd}`;
    if (offset < this.end || offset > logEnd) this.#reportLoss(`${cause}; reading continues at offset ${next}`);
    if (this.end !== Infinity && offset > logEnd) this.end = Math.min(this.end, logEnd);
    this.moveTo(next);
  }

  /** Ends the range early if the log has lost its last records. */
  limitTo(logEnd: number): void {
    if (this.end === Infinity || this.end <= logEnd) return;
    this.#reportLoss(
      `the log was truncated: the records at ${offsetsText(logEnd, this.end)} were lost before they were read`,
    );
    this.end = logEnd;
  }

  #outOfRange(detail: string): KafkaError {
    return new KafkaError(ErrorCode.OFFSET_OUT_OF_RANGE, partitionName(this), detail);
  }

  #reportLoss(detail: string): void {
    this.#options.onIncident?.({ kind: 'lost', message: `${partitionName(this)}: ${detail}` });
  }
}
