import type { MemoryBudget, RecentMap } from '../../server/index.ts';
import { ErrorCode, type Input } from '../../wire/index.ts';
import {
  EndTxn,
  Fetch,
  InitProducerId,
  ListOffsets,
  OffsetCommit,
  OffsetFetch,
  TxnOffsetCommit,
  type FetchRequest,
  type ListOffsetsRequest,
  type OffsetCommitRequest,
  type OffsetFetchRequest,
  type TxnOffsetCommitRequest,
} from '../../wire/messages/index.ts';
import { NAME_BYTES, REQUEST_BYTES, type Client, type SeenRequest } from './clients.ts';
import type { Exchange } from './exchange.ts';
import { readerKey, type Fetches } from './fetches.ts';
import type { GroupMembers, Member } from './group-members.ts';
import type { Outcome } from './outcome.ts';
import { placeKey, type Place, type StoredRecords } from './stored-records.ts';

export const LATEST = -1;

/** An offset of a group that a coordinator has accepted. */
export interface Commit extends Place {
  readonly request: SeenRequest;
  readonly groupId: string;
  readonly offset: number;
}

/** Who has sent a commit, and what it replaces. */
export interface CommitSource {
  /** False for a tool, and for a Java consumer after its removal: it commits with its member id and the epoch -1, which an empty group accepts. */
  readonly isFromMember: boolean;
  readonly member: Member | undefined;
  /** Includes an offset of the same open transaction. `unknown` if the account has dropped offsets. */
  readonly before: number | undefined | 'unknown';
}

/** A client has asked for the end of a partition, and has fetched there next. */
export interface StartAtEnd extends Place {
  readonly offset: number;
  /** The group for whose offset the client had asked; undefined if it has none. */
  readonly groupId: string | undefined;
  /** Whether the client is a member of that group, and has learnt that it has no offset. */
  readonly isNewMember: boolean;
  readonly requests: readonly [listOffsets: SeenRequest, fetch: SeenRequest];
}

export interface OffsetListener {
  /** Also called for an offset of a transaction, which can still be aborted. */
  accepted(commit: Commit, source: CommitSource): void;
  /** The offset of a group has changed. For a transaction, that is at its commit. */
  committed(commit: Commit): void;
  beganAtEnd(start: StartAtEnd): void;
}

/** A client between its request for an offset and its next fetch. */
interface Start extends Pick<StartAtEnd, 'groupId' | 'isNewMember'> {
  readonly latest?: { readonly offset: number; readonly request: SeenRequest };
}

interface Sources {
  readonly stored: StoredRecords;
  readonly members: GroupMembers;
  readonly fetches: Fetches;
}

/** The offsets that groups have committed, and where consumers begin. */
export class GroupOffsets {
  readonly #sources: Sources;
  readonly #listener: OffsetListener;
  /** By `placeKey` and group. */
  readonly #committed: RecentMap<Map<string, number>>;
  #isComplete = true;
  /** The offsets of open transactions, by transactional id, and by group and partition. */
  readonly #pending: RecentMap<Map<string, Commit>>;
  /** By client id and partition. */
  readonly #starts: RecentMap<Start>;
  /** By group. */
  readonly #askedTopics: RecentMap<Set<string>>;
  /** Those that have asked for the offsets of a group. */
  readonly #groupClients = new WeakSet<Client>();

  constructor(sources: Sources, budget: MemoryBudget, listener: OffsetListener, onDropped: () => void) {
    const ofNames = ({ size }: { readonly size: number }) => ({ bytes: NAME_BYTES * size });
    this.#sources = sources;
    this.#listener = listener;
    this.#committed = budget.map<Map<string, number>>(ofNames, () => {
      this.#isComplete = false;
      onDropped();
    });
    this.#pending = budget.map(() => ({ bytes: REQUEST_BYTES }), onDropped);
    this.#starts = budget.map(({ latest }) => ({ bytes: latest === undefined ? 0 : REQUEST_BYTES }), onDropped);
    this.#askedTopics = budget.map<Set<string>>(ofNames);
  }

  /** By group. Without the offsets of open and aborted transactions. */
  committedAt(place: Place): ReadonlyMap<string, number> {
    return this.#committed.get(placeKey(place)) ?? new Map();
  }

  /** The topics whose offsets in the group a client has asked for by name, as a consumer does before it reads them. */
  askedTopicsOf(groupId: string): ReadonlySet<string> {
    return this.#askedTopics.get(groupId) ?? new Set();
  }

  requested(exchange: Exchange, request: SeenRequest): Outcome | undefined {
    const fetch = exchange.bodyOf(Fetch.request);
    if (fetch !== undefined) return this.#starts.size > 0 ? void this.#fetches(fetch, request) : undefined;
    const commit = exchange.bodyOf(OffsetCommit.request) ?? exchange.bodyOf(TxnOffsetCommit.request);
    if (commit !== undefined) {
      // The member can leave before the response.
      const member = this.#sources.members.get(commit.groupId, commit.memberId);
      return { answered: (result) => this.#commits(commit, member, result, request) };
    }
    const question = exchange.bodyOf(OffsetFetch.request);
    if (question !== undefined) return { answered: (_, response) => this.#learns(question, response, request) };
    const list = exchange.bodyOf(ListOffsets.request);
    if (list !== undefined) return { answered: (_, response) => this.#lists(list, response, request) };
    const end = exchange.bodyOf(EndTxn.request);
    // InitProducerId aborts the open transaction.
    const id = (end ?? exchange.bodyOf(InitProducerId.request))?.transactionalId;
    return id ? { answered: (result) => this.#ends(id, end?.committed === true, result) } : undefined;
  }

  #commits(
    body: OffsetCommitRequest | TxnOffsetCommitRequest,
    member: Member | undefined,
    result: unknown,
    request: SeenRequest,
  ): void {
    const { stored } = this.#sources;
    const { groupId } = body;
    const isFromMember = body.memberId !== '' && body.generationIdOrMemberEpoch >= 0;
    const accepted = new Set<string>();
    for (const named of (result as Input<typeof OffsetCommit.response>).topics ?? []) {
      const topic = stored.topicOf(named);
      for (const { partitionIndex: partition = 0, errorCode = ErrorCode.NONE } of named.partitions ?? [])
        if (topic !== undefined && errorCode === ErrorCode.NONE) accepted.add(placeKey({ topic, partition }));
    }
    const pending = 'transactionalId' in body ? this.#pending.ensure(body.transactionalId, () => new Map()) : undefined;
    for (const named of body.topics) {
      const topic = stored.topicOf(named);
      for (const { partitionIndex: partition, committedOffset: offset } of named.partitions) {
        if (topic === undefined || !accepted.has(placeKey({ topic, partition }))) continue;
        const commit = { topic, partition, request, groupId, offset };
        const known = pending?.get(readerKey(groupId, commit))?.offset ?? this.committedAt(commit).get(groupId);
        const before = known ?? (this.#isComplete ? undefined : 'unknown');
        this.#listener.accepted(commit, { isFromMember, member, before });
        if (pending === undefined) this.#commit(commit);
        else pending.set(readerKey(groupId, commit), commit);
      }
    }
  }

  #ends(transactionalId: string, isCommit: boolean, result: unknown): void {
    const { errorCode = ErrorCode.NONE } = result as Input<typeof EndTxn.response>;
    if (errorCode !== ErrorCode.NONE) return;
    if (isCommit) for (const commit of this.#pending.get(transactionalId)?.values() ?? []) this.#commit(commit);
    this.#pending.delete(transactionalId);
  }

  #commit(commit: Commit): void {
    if (this.committedAt(commit).get(commit.groupId) === commit.offset) return;
    this.#set(commit.groupId, commit, commit.offset);
    this.#listener.committed(commit);
  }

  /** A negative offset stands for none. */
  #set(groupId: string, place: Place, offset: number): void {
    const ofGroups = this.#committed.get(placeKey(place)) ?? new Map<string, number>();
    if (offset < 0) ofGroups.delete(groupId);
    else this.#committed.set(placeKey(place), ofGroups.set(groupId, offset));
  }

  #learns(question: OffsetFetchRequest, response: unknown, { client }: SeenRequest): void {
    const { stored, members } = this.#sources;
    const { groups = [], topics: ofOnlyGroup = [] } = response as Input<typeof OffsetFetch.response>;
    // Only an admin client asks for all topics.
    const isOfAdmin = [question, ...question.groups].some(({ topics }) => topics === null);
    this.#groupClients.add(client);
    // A request before version 8 has one group.
    for (const { groupId = '', topics = [] } of [...groups, { groupId: question.groupId, topics: ofOnlyGroup }])
      for (const named of topics) {
        const topic = stored.topicOf(named);
        const name = topic?.name ?? named.name;
        if (name && !isOfAdmin)
          this.#askedTopics.set(groupId, (this.#askedTopics.get(groupId) ?? new Set<string>()).add(name));
        for (const {
          partitionIndex: partition = 0,
          committedOffset = -1,
          errorCode = ErrorCode.NONE,
        } of named.partitions ?? []) {
          if (topic === undefined || errorCode !== ErrorCode.NONE) continue;
          this.#set(groupId, { topic, partition }, committedOffset);
          const isNewMember = committedOffset < 0 && members.clientIdsOf(groupId).has(client.id);
          if (!isOfAdmin) this.#starts.set(readerKey(client.id, { topic, partition }), { groupId, isNewMember });
        }
      }
  }

  #lists({ topics }: ListOffsetsRequest, response: unknown, request: SeenRequest): void {
    const withoutGroup = this.#groupClients.has(request.client)
      ? undefined
      : { groupId: undefined, isNewMember: false };
    for (const { name, partitions = [] } of (response as Input<typeof ListOffsets.response>).topics ?? []) {
      const topic = this.#sources.stored.topicOf({ name });
      const asked = topics.find((each) => each.name === name)?.partitions ?? [];
      const forLatest = new Set(
        asked.filter(({ timestamp }) => timestamp === LATEST).map((each) => each.partitionIndex),
      );
      for (const { partitionIndex: partition = 0, offset = -1 } of partitions) {
        if (topic === undefined || offset < 0 || !forLatest.has(partition)) continue;
        const key = readerKey(request.client.id, { topic, partition });
        const start = this.#starts.get(key) ?? withoutGroup;
        if (start !== undefined) this.#starts.set(key, { ...start, latest: { offset, request } });
      }
    }
  }

  #fetches({ topics }: FetchRequest, request: SeenRequest): void {
    const { stored, fetches } = this.#sources;
    for (const named of topics) {
      const topic = stored.topicOf(named);
      if (topic === undefined) continue;
      for (const { partition, fetchOffset: offset } of named.partitions) {
        const place = { topic, partition };
        const key = readerKey(request.client.id, place);
        const { groupId, isNewMember = false, latest } = this.#starts.get(key) ?? {};
        this.#starts.delete(key);
        // A running consumer without a group may ask for the end to measure its lag.
        if (latest?.offset !== offset || (groupId === undefined && fetches.hasFetched(request.link, place))) continue;
        this.#listener.beganAtEnd({ ...place, offset, groupId, isNewMember, requests: [latest.request, request] });
      }
    }
  }
}
