import type { TopicDescription } from '../admin/topics.ts';
import { missingPartition } from '../cluster-view.ts';
import type { Assign, AssignedPartition, AssignmentSource } from './assignment-source.ts';

const STEP_MS = 500;

/** The same numbers for all topics, or those of each topic. */
export type PartitionNumbers = readonly number[] | ((topic: string) => readonly number[]);

/** Assigns all partitions of the topics, or those with the given numbers. */
export class WithoutGroup implements AssignmentSource {
  readonly membership = undefined;
  readonly #numbers: PartitionNumbers | undefined;
  /** A topic stays here while it is missing, because the metadata of one broker may be outdated. */
  readonly #known = new Map<string, TopicDescription>();
  #isStarted = false;

  constructor(numbers: PartitionNumbers | undefined) {
    this.#numbers = numbers;
  }

  async step(topics: readonly TopicDescription[], assign: Assign): Promise<number> {
    const changed = topics.filter(({ name, id, partitions, error }) => {
      const known = this.#known.get(name);
      return error === undefined && (known?.id !== id || known.partitions.length < partitions.length);
    });
    if (changed.length === 0 && this.#isStarted) return STEP_MS;
    const all = new Map([...this.#known, ...changed.map((topic) => [topic.name, topic] as const)]);
    await assign(this.#partitionsOf(all), this.#isStarted ? 'new' : undefined);
    for (const topic of changed) this.#known.set(topic.name, topic);
    this.#isStarted = true;
    return STEP_MS;
  }

  async leave(): Promise<void> {}

  #partitionsOf(topics: ReadonlyMap<string, TopicDescription>): AssignedPartition[] {
    return [...topics.values()].flatMap(({ name: topic, id: topicId, partitions }) => {
      const numbers = typeof this.#numbers === 'function' ? this.#numbers(topic) : this.#numbers;
      const partition = numbers?.find((number) => partitions[number] === undefined);
      if (partition !== undefined) throw missingPartition({ topic, partition }, partitions.length);
      return [...new Set(numbers ?? partitions.keys())].map((partition) => ({ topic, topicId, partition }));
    });
  }
}
