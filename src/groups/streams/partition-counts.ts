/**
 * Decides the partition counts of internal topics (Kafka's RepartitionTopics, CopartitionedTopicsEnforcer and
 * ChangelogTopics).
 */
import { inHashMapOrder, javaHashCode } from '../../coordinator/index.ts';
import type { Topics } from '../../metadata/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { Refusal } from '../refusal.ts';
import { StreamsStatus, type Status } from './streams-requests.ts';
import { inputsOf, namesOf, type Subtopology } from './topology.ts';

export interface PartitionCounts {
  /** The partitions that each internal topic must have. */
  readonly decided: ReadonlyMap<string, number>;
  /** By subtopology id. */
  readonly tasks: ReadonlyMap<string, number>;
}

export const invalidTopology = (why: string): Refusal => new Refusal(ErrorCode.STREAMS_INVALID_TOPOLOGY, why);

export const incorrectlyPartitioned = (statusDetail: string): Status => ({
  statusCode: StreamsStatus.incorrectlyPartitionedTopics,
  statusDetail,
});

const largest = (counts: readonly number[]): number => counts.reduce((a, b) => Math.max(a, b), -Infinity);

/** All source topics must exist. A status says that the existing topics do not fit the topology. */
export function decidePartitionCounts(
  subtopologies: readonly Subtopology[],
  topics: Topics,
): PartitionCounts | Status | Refusal {
  const decided = repartitionCounts(subtopologies, topics);
  if (decided instanceof Refusal) return decided;
  const countOf = (topic: string): number => topics.byName(topic)?.partitions.length ?? decided.get(topic) ?? 0;
  const problem = copartition(subtopologies, countOf, decided);
  if (problem !== undefined) return problem;
  const tasks = new Map<string, number>();
  for (const subtopology of subtopologies) {
    const { subtopologyId, stateChangelogTopics } = subtopology;
    const count = largest(inputsOf(subtopology).map(countOf));
    if (count === -Infinity) return invalidTopology(`No source topics found for subtopology ${subtopologyId}`);
    tasks.set(subtopologyId, count);
    for (const { name } of stateChangelogTopics) decided.set(name, count);
  }
  return { decided, tasks };
}

/** A repartition topic without a fixed count gets the largest known count among the inputs of its writer. */
function repartitionCounts(subtopologies: readonly Subtopology[], topics: Topics): Map<string, number> | Refusal {
  const read = subtopologies.flatMap(({ repartitionSourceTopics }) => repartitionSourceTopics);
  const counts = new Map(read.flatMap(({ name, partitions }) => (partitions === 0 ? [] : [[name, partitions]])));
  const isResolved = ({ sourceTopics, repartitionSourceTopics, repartitionSinkTopics }: Subtopology): boolean => {
    if (repartitionSinkTopics.every((topic) => counts.has(topic))) return true;
    const count = largest([
      ...repartitionSourceTopics.flatMap(({ name }) => counts.get(name) ?? []),
      ...sourceTopics.flatMap((name) => topics.byName(name)?.partitions.length ?? []),
    ]);
    if (count === -Infinity) return false;
    for (const topic of repartitionSinkTopics) if (!counts.has(topic)) counts.set(topic, count);
    return true;
  };
  const failed = 'Failed to compute number of partitions for all repartition topics';
  for (let open = subtopologies; open.length > 0;) {
    const known = counts.size;
    open = open.filter((each) => !isResolved(each));
    if (open.length > 0 && counts.size === known)
      return invalidTopology(`${failed}. There may be loops in the topology that cannot be resolved.`);
  }
  return read.every(({ name }) => counts.has(name))
    ? counts
    : invalidTopology(`${failed}, because a repartition source topic is never used as a sink topic.`);
}

/** Gives the repartition topics that are joined with other topics the partition count of those. */
function copartition(
  subtopologies: readonly Subtopology[],
  countOf: (topic: string) => number,
  decided: Map<string, number>,
): Status | undefined {
  const read = subtopologies.flatMap(({ repartitionSourceTopics }) => repartitionSourceTopics);
  const repartitioned = new Set(namesOf(read));
  const fixed = new Set(namesOf(read.filter(({ partitions }) => partitions !== 0)));
  // As in Kafka, a group of repartition topics only follows the fixed topics of the whole topology.
  const fixedCounts = new Set([...fixed].map(countOf));
  for (const group of subtopologies.flatMap(copartitionGroupsOf)) {
    const internal = group.filter((topic) => repartitioned.has(topic));
    const external = group.filter((topic) => !repartitioned.has(topic));
    const given = external.length > 0 ? new Set(external.map(countOf)) : fixedCounts;
    if (given.size > 1) {
      const listed = (external.length > 0 ? external : internal).toSorted().map((each) => `${each}=${countOf(each)}`);
      return incorrectlyPartitioned(
        `Following topics do not have the same number of partitions: [{${listed.join(', ')}}]`,
      );
    }
    const [count = largest(internal.map(countOf))] = given;
    const other = internal.find((topic) => fixed.has(topic) && countOf(topic) !== count);
    if (other !== undefined)
      return incorrectlyPartitioned(
        `Number of partitions [${countOf(other)}] of repartition topic [${other}] doesn't match number of partitions [${count}] of the source topic.`,
      );
    for (const topic of internal) decided.set(topic, count);
  }
  return undefined;
}

function copartitionGroupsOf({ copartitionGroups, sourceTopics, repartitionSourceTopics }: Subtopology): string[][] {
  return copartitionGroups
    .map((group) => [
      ...group.sourceTopics.flatMap((i) => sourceTopics[i] ?? []),
      ...group.repartitionSourceTopics.flatMap((i) => repartitionSourceTopics[i]?.name ?? []),
    ])
    .filter((names) => names.length > 0)
    .map((names) => inHashMapOrder(new Set(names), javaHashCode));
}
