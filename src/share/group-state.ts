/** The requests that need both the group coordinator and the share coordinator (Kafka's GroupCoordinatorService). */
import { mapInSlices, within, ZERO_UUID, type Clock, type Logger } from '../base/index.ts';
import type { GroupApi, GroupApis } from '../groups/index.ts';
import type { MetadataImage } from '../metadata/index.ts';
import { ErrorCode, errorName, type Input } from '../wire/index.ts';
import type {
  AlterShareGroupOffsetsRequest,
  AlterShareGroupOffsetsResponse,
  DeleteShareGroupOffsetsRequest,
  DeleteShareGroupOffsetsResponse,
  DescribeShareGroupOffsetsRequest,
  DescribeShareGroupOffsetsResponse,
} from '../wire/messages/index.ts';
import { failure, isFailed, SUCCESS, type Failure } from './failure.ts';
import { GroupOperations } from './group-operations.ts';
import type { Leaders } from './leaders.ts';
import { joinTopics, partitionText, type ShareKey } from './share-key.ts';
import { COORDINATOR_ERRORS, type Persister } from './state/persister.ts';
import { UNSET } from './state/state-requests.ts';

/** Sends a request to the coordinator of a group on this broker. Resolves to an error code if it is unavailable. */
export type AskGroup = <A extends GroupApi>(
  api: A,
  request: GroupApis[A]['request'] & { readonly groupId: string },
) => Promise<GroupApis[A]['response'] | number>;

export interface GroupStateOptions {
  readonly persister: Persister;
  readonly leaders: Pick<Leaders, 'endOffset'>;
  readonly image: () => MetadataImage;
  /** Called when the stored state of a partition of an empty group was replaced or deleted. */
  readonly onReplaced: (key: ShareKey) => void;
  readonly clock: Clock;
  readonly logger: Logger;
}

type SubscribedWork = NonNullable<GroupApis['shareGroupHeartbeat']['response']['initialize']>;
type StateWork = Pick<SubscribedWork, 'stateEpoch' | 'topics'>;
type DescribedGroup = Input<typeof DescribeShareGroupOffsetsResponse>['groups'][number];
type DescribedPartition = DescribedGroup['topics'][number]['partitions'][number];

/** A reset works without the leader's epoch, and must end well before the request timeout of its client. */
const LEADER_WAIT_MS = 5_000;

const UNKNOWN = failure(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
/** Apache Kafka fails with an exception for a negative partition, an empty list of them or an empty group id. */
const MALFORMED = failure(
  ErrorCode.UNKNOWN_SERVER_ERROR,
  'The server experienced an unexpected error when processing the request.',
);
const NO_OFFSET = { startOffset: UNSET, leaderEpoch: 0, lag: UNSET, errorCode: ErrorCode.NONE };

const workOf = (answer: StateWork | Failure | number): StateWork | Failure =>
  typeof answer === 'number' ? failure(answer) : answer;

export class GroupState {
  readonly #options: GroupStateOptions;
  readonly #operations: GroupOperations;
  /** The groups whose offsets are being replaced. */
  readonly #altering = new Set<string>();

  constructor(options: GroupStateOptions) {
    this.#options = options;
    this.#operations = new GroupOperations(options.clock);
  }

  /** Creates the state of newly subscribed partitions. After a failure, the next heartbeat begins again. */
  initialize(ask: AskGroup, groupId: string, work: SubscribedWork): Promise<void> {
    return this.#operations.track(groupId, this.#initializeSubscribed(ask, groupId, work));
  }

  async #initializeSubscribed(ask: AskGroup, groupId: string, work: SubscribedWork): Promise<void> {
    const startOffsetOf = (topicId: string): number => (work.grownTopicIds.has(topicId) ? 0 : UNSET);
    const failures = await this.#initialize(groupId, work, startOffsetOf, 'keep');
    // A topic fails as a whole: otherwise its other partitions would count as added ones at the next attempt.
    for (const { topicId, partitions } of work.topics) {
      const ids = partitions.map((partition) => partitionText(topicId, partition));
      const failed = ids.map((id) => failures.get(id)).find((each) => each !== undefined);
      if (failed !== undefined) for (const id of ids) failures.set(id, failed);
    }
    await this.#endInitialization(ask, groupId, work, failures);
    const [first] = failures.values();
    if (first === undefined) return;
    const fields = { group: groupId, partitions: failures.size, error: errorName(first.errorCode) };
    this.#options.logger.warn('the state of share partitions could not be initialized', fields);
  }

  async describeOffsets(
    ask: AskGroup,
    { groupId, topics: wanted }: DescribeShareGroupOffsetsRequest['groups'][number],
  ): Promise<DescribedGroup> {
    const { topics } = this.#options.image();
    const isMalformed = ({ topicName, partitions }: NonNullable<typeof wanted>[number]): boolean =>
      topics.byName(topicName) !== undefined &&
      (groupId === '' || partitions.length === 0 || partitions.some((id) => id < 0));
    if (wanted?.some(isMalformed) === true) return { groupId, topics: [], ...MALFORMED };
    const listed = wanted === null ? await ask('listSharePartitions', { groupId }) : { topics: [] };
    if (typeof listed === 'number') return { groupId, topics: [], ...failure(listed) };
    const named =
      wanted ??
      listed.topics.flatMap(({ topicId, partitions }) => {
        const topicName = topics.byId(topicId)?.name;
        return topicName === undefined ? [] : [{ topicName, partitions }];
      });
    const described = joinTopics(named, ({ topicName }) => topicName).map(async ({ topicName, partitions }) => {
      const topicId = this.#options.image().topics.byName(topicName)?.id ?? ZERO_UUID;
      const begun = [...new Set(partitions)].map((partition) =>
        this.#describePartition({ groupId, topicId, partition }, topicName),
      );
      return { topicName, topicId, partitions: await Promise.all(begun) };
    });
    return { groupId, topics: await Promise.all(described), ...SUCCESS };
  }

  /** Whether a new member would get records from offsets that are being replaced. */
  isAltering(groupId: string): boolean {
    return this.#altering.has(groupId);
  }

  async alterOffsets(
    ask: AskGroup,
    request: AlterShareGroupOffsetsRequest,
  ): Promise<Input<typeof AlterShareGroupOffsetsResponse>> {
    const { groupId } = request;
    const result = await this.#operations.run(groupId, () => {
      this.#altering.add(groupId);
      return this.#alterOffsets(ask, request).finally(() => this.#altering.delete(groupId));
    });
    return { responses: [], ...result };
  }

  async #alterOffsets(
    ask: AskGroup,
    { groupId, topics: given }: AlterShareGroupOffsetsRequest,
  ): Promise<Input<typeof AlterShareGroupOffsetsResponse>> {
    if (groupId === '') return { ...failure(ErrorCode.INVALID_GROUP_ID), responses: [] };
    const { topics } = this.#options.image();
    const wanted = joinTopics(given, ({ topicName }) => topicName);
    const offsets = new Map<string, number>();
    const existing = new Map<string, number[]>();
    let isMalformed = false;
    for (const { topicName, partitions } of wanted) {
      const topic = topics.byName(topicName);
      if (topic === undefined) continue;
      existing.set(topic.id, []);
      for (const { partitionIndex, startOffset } of partitions) {
        isMalformed ||= partitionIndex < 0;
        if (topic.partitions[partitionIndex] === undefined) continue;
        offsets.set(partitionText(topic.id, partitionIndex), startOffset);
        existing.get(topic.id)?.push(partitionIndex);
      }
    }
    const chosen = [...existing].map(([topicId, partitions]) => ({
      topicId,
      partitions: isMalformed ? [] : partitions,
    }));
    const work = workOf(await ask('beginShareInitialization', { groupId, topics: chosen }));
    if ('errorCode' in work) return { ...work, responses: [] };
    if (isMalformed) return { ...MALFORMED, responses: [] };
    const offsetOf = (topicId: string, partition: number): number =>
      offsets.get(partitionText(topicId, partition)) ?? UNSET;
    const failures = await this.#initialize(groupId, work, offsetOf, 'replace');
    await this.#endInitialization(ask, groupId, work, failures);
    const responses = wanted.map(({ topicName, partitions }) => {
      const topicId = topics.byName(topicName)?.id ?? ZERO_UUID;
      const resultOf = (id: string): Failure => (offsets.has(id) ? (failures.get(id) ?? SUCCESS) : UNKNOWN);
      return {
        topicName,
        topicId,
        partitions: partitions.map(({ partitionIndex }) => ({
          ...resultOf(partitionText(topicId, partitionIndex)),
          partitionIndex,
        })),
      };
    });
    return { ...SUCCESS, responses };
  }

  async deleteOffsets(
    ask: AskGroup,
    { groupId, topics: wanted }: DeleteShareGroupOffsetsRequest,
  ): Promise<Input<typeof DeleteShareGroupOffsetsResponse>> {
    if (groupId === '') return { ...failure(ErrorCode.INVALID_GROUP_ID), responses: [] };
    const { topics } = this.#options.image();
    const topicIds = wanted.flatMap(({ topicName }) => topics.byName(topicName)?.id ?? []);
    const results = await this.#operations.run(groupId, () => this.#delete(ask, { groupId, topicIds }));
    if (!(results instanceof Map)) return { ...results, responses: [] };
    const responses = wanted.map(({ topicName }) => {
      const topicId = topics.byName(topicName)?.id;
      if (topicId === undefined) return { topicName, topicId: ZERO_UUID, ...UNKNOWN };
      const result = results.get(topicId);
      if (result !== undefined) return { topicName, topicId, ...result };
      return { topicName, topicId: ZERO_UUID, ...UNKNOWN, errorMessage: 'There is no offset information to delete.' };
    });
    return { ...SUCCESS, responses };
  }

  /** Deletes the whole state of an empty group, for DeleteGroups. Resolves to the first failure, if any. */
  async deleteAll(ask: AskGroup, groupId: string): Promise<Failure | undefined> {
    const results = await this.#operations.run(groupId, () => this.#delete(ask, { groupId }));
    return results instanceof Map ? [...results.values()].find(isFailed) : results;
  }

  /**
   * Resolves to the failures by partition. A group that has lost its last records in a power loss can find a state that it does
   * not know, with an epoch that it may never reach again.
   */
  async #initialize(
    groupId: string,
    { stateEpoch, topics }: StateWork,
    startOffsetOf: (topicId: string, partition: number) => number,
    progress: 'keep' | 'replace',
  ): Promise<Map<string, Failure>> {
    const { persister } = this.#options;
    const failures = new Map<string, Failure>();
    await this.#forEachPartition(topics, async (topicId, partition) => {
      const id = partitionText(topicId, partition);
      const key = { groupId, topicId, partition };
      const stored = await persister.request('summary', key, { leaderEpoch: 0 });
      const isKept = progress === 'keep' && stored.startOffset !== UNSET;
      const startOffset = startOffsetOf(topicId, partition);
      const given = {
        stateEpoch: Math.max(stateEpoch, stored.stateEpoch),
        dataEpoch: await this.#dataEpochOf(key, startOffset),
        startOffset,
      };
      const result = isFailed(stored) || isKept ? stored : await persister.request('initialize', key, given);
      if (progress === 'replace') this.#options.onReplaced(key);
      if (isFailed(result)) failures.set(id, failure(result.errorCode, result.errorMessage));
    });
    return failures;
  }

  /** An offset beyond the log gets no epoch, because the leader would take it for a loss and undo the reset. */
  async #dataEpochOf({ topicId, partition }: ShareKey, startOffset: number): Promise<number> {
    const topic = this.#options.image().topics.byId(topicId)?.name;
    if (topic === undefined || startOffset <= 0) return UNSET;
    const { clock, leaders } = this.#options;
    const end = await within(clock, LEADER_WAIT_MS, leaders.endOffset({ topic, partition }), undefined);
    return end !== undefined && startOffset <= end.offset ? end.leaderEpoch : UNSET;
  }

  /** Starts the calls in slices, and waits for all. */
  async #forEachPartition(
    topics: StateWork['topics'],
    call: (topicId: string, partition: number) => Promise<void>,
  ): Promise<void> {
    const all = topics.flatMap(({ topicId, partitions }) =>
      partitions.map((partition) => [topicId, partition] as const),
    );
    await Promise.all(await mapInSlices(this.#options.clock, all, (each) => call(...each)));
  }

  /** Tells the group the results. Adds the partitions for which that fails to `failures`. */
  async #endInitialization(
    ask: AskGroup,
    groupId: string,
    { topics }: StateWork,
    failures: Map<string, Failure>,
  ): Promise<void> {
    for (const hasSucceeded of failures.size === 0 ? [true] : [true, false]) {
      const ended = topics.map(({ topicId, partitions }) => ({
        topicId,
        partitions: partitions.filter((partition) => failures.has(partitionText(topicId, partition)) !== hasSucceeded),
      }));
      const answer = await ask('endShareInitialization', { groupId, topics: ended, hasSucceeded });
      // The group would initialize these partitions again, with other start offsets.
      if (typeof answer === 'number')
        for (const { topicId, partitions } of ended)
          for (const partition of partitions) failures.set(partitionText(topicId, partition), failure(answer));
    }
  }

  /** Resolves to the results by the ids of the topics that had a state. */
  async #delete(
    ask: AskGroup,
    request: GroupApis['beginShareDeletion']['request'],
  ): Promise<Map<string, Failure> | Failure> {
    const { groupId } = request;
    const work = workOf(await ask('beginShareDeletion', request));
    if ('errorCode' in work) return work;
    const results = new Map(work.topics.map(({ topicId }) => [topicId, SUCCESS]));
    await this.#forEachPartition(work.topics, async (topicId, partition) => {
      const key = { groupId, topicId, partition };
      const result = await this.#options.persister.request('delete', key, {});
      this.#options.onReplaced(key);
      if (isFailed(result)) results.set(topicId, failure(result.errorCode));
    });
    const topicIds = [...results].filter(([, result]) => !isFailed(result)).map(([topicId]) => topicId);
    const answer = await ask('endShareDeletion', { groupId, topicIds });
    return typeof answer === 'number' ? failure(answer) : results;
  }

  /** The lag is the number of offsets that are not done (KIP-1226). */
  async #describePartition(key: ShareKey, topic: string): Promise<DescribedPartition> {
    const { persister, leaders } = this.#options;
    const { topicId, partition: partitionIndex } = key;
    if (topicId === ZERO_UUID) return { partitionIndex, ...NO_OFFSET };
    const summary = await persister.request('summary', key, { leaderEpoch: 0 });
    const { errorCode, startOffset, leaderEpoch, deliveryCompleteCount } = summary;
    // Apache Kafka reports no offset then too, which would look like a group that has not begun.
    if (COORDINATOR_ERRORS.has(errorCode))
      return { partitionIndex, ...NO_OFFSET, ...failure(ErrorCode.COORDINATOR_NOT_AVAILABLE) };
    if (errorCode !== ErrorCode.NONE) return { partitionIndex, ...NO_OFFSET };
    const known = { partitionIndex, ...NO_OFFSET, startOffset, leaderEpoch };
    if (startOffset === UNSET || deliveryCompleteCount === UNSET) return known;
    const end = await leaders.endOffset({ topic, partition: partitionIndex });
    if (isFailed(end)) return { partitionIndex, ...NO_OFFSET, startOffset: 0, ...failure(end.errorCode) };
    return { ...known, lag: end.offset - startOffset - deliveryCompleteCount };
  }
}
