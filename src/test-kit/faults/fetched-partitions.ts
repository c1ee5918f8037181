import type { TopicNames } from '../../observing/index.ts';
import { partitionsIn, type TopicPartition } from './partitions.ts';

/** The fields of Fetch and ShareFetch that change a session. */
interface SessionRequest {
  readonly topics: readonly unknown[];
  readonly forgottenTopicsData: readonly unknown[];
  readonly sessionEpoch: number;
}

/** The partitions that each connection fetches. Later requests of a fetch session contain only changed partitions (KIP-227). */
export class FetchedPartitions {
  readonly #names: TopicNames;
  readonly #byConnection = new WeakMap<object, Map<string, TopicPartition>>();

  constructor(names: TopicNames) {
    this.#names = names;
  }

  /** The partitions that a request fetches, including those that only earlier requests of its session contain. */
  of(connection: object, { topics, forgottenTopicsData, sessionEpoch }: SessionRequest): readonly TopicPartition[] {
    const before = sessionEpoch > 0 ? this.#byConnection.get(connection) : undefined;
    const fetched = before ?? new Map<string, TopicPartition>();
    this.#byConnection.set(connection, fetched);
    for (const at of partitionsIn({ topics: forgottenTopicsData }, this.#names)) fetched.delete(keyOf(at));
    for (const at of partitionsIn({ topics }, this.#names)) fetched.set(keyOf(at), at);
    return [...fetched.values()];
  }
}

const keyOf = ({ topic, partition }: TopicPartition): string => `${topic}-${partition ?? ''}`;
