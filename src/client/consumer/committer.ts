import { Sequence } from '../../base/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { commitOffsets, type CommittedOffset, type Membership } from '../admin/group-offsets.ts';
import type { Client } from '../client.ts';
import type { KafkaError } from '../kafka-error.ts';
import { partitionName, type PartitionOffset, type TopicPartition } from '../partitions.ts';

export type Progress = Omit<CommittedOffset, 'metadata'>;

export type OffsetToCommit = PartitionOffset & Partial<CommittedOffset>;

export interface CommitSource {
  /** The offsets after the processed records, in the topics that still exist. */
  offsets(timeoutMs: number): Promise<readonly Progress[]>;
  membership(): Membership | undefined;
}

/** The group has moved on, or the topic is deleted. A later commit may succeed. */
const OUTDATED: ReadonlySet<number> = new Set([
  ErrorCode.REBALANCE_IN_PROGRESS,
  ErrorCode.ILLEGAL_GENERATION,
  ErrorCode.UNKNOWN_MEMBER_ID,
  ErrorCode.STALE_MEMBER_EPOCH,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.UNKNOWN_TOPIC_ID,
]);

/** Commits the offsets of a consumer, one commit at a time: the retry of an earlier commit would overwrite a later one. */
export class Committer {
  readonly #client: Client;
  readonly #groupId: string;
  readonly #source: CommitSource;
  /** The offsets that the coordinator is known to have, by `partitionName`. */
  readonly #stored = new Map<string, number>();
  readonly #commits = new Sequence();

  constructor(client: Client, groupId: string, source: CommitSource) {
    this.#client = client;
    this.#groupId = groupId;
    this.#source = source;
  }

  isStored(progress: Progress): boolean {
    return this.#stored.get(partitionName(progress)) === progress.offset;
  }

  /** Another member may commit for these partitions from now on. */
  forget(partitions: readonly TopicPartition[]): void {
    for (const each of partitions) this.#stored.delete(partitionName(each));
  }

  /**
   * Resolves to the error with which the coordinator refuses an outdated member. Rejects with every other error.
   * @param given instead of the offsets of the source
   */
  commit(timeoutMs = this.#client.timeoutMs, given?: readonly OffsetToCommit[]): Promise<KafkaError | undefined> {
    const deadline = this.#client.deadline(timeoutMs);
    return this.#commits.run(async () => {
      for (;;) {
        const offsets = given ?? (await this.#source.offsets(deadline.leftMs));
        const member = this.#source.membership();
        const refusal = await this.#send(offsets, member, deadline.leftMs);
        // A heartbeat can raise the epoch while the commit is on its way.
        const isNewer = this.#source.membership()?.generationIdOrMemberEpoch !== member?.generationIdOrMemberEpoch;
        if (refusal?.code !== ErrorCode.STALE_MEMBER_EPOCH || !isNewer) return refusal;
      }
    });
  }

  async #send(
    offsets: readonly OffsetToCommit[],
    member: Membership | undefined,
    timeoutMs: number,
  ): Promise<KafkaError | undefined> {
    const results = await commitOffsets(this.#client, this.#groupId, offsets, { member, timeoutMs });
    for (const [at, each] of offsets.entries())
      if (results[at]?.error === undefined) this.#stored.set(partitionName(each), each.offset);
    const errors = results.flatMap(({ error }) => error ?? []);
    const failure = errors.find(({ code }) => member === undefined || !OUTDATED.has(code));
    if (failure !== undefined) throw failure;
    return errors[0];
  }
}
