/**
 * `skipped-records`. A Fetch request names no group, so a record counts as sent to a group if any connection with the client id of
 * a member has got it.
 */
import { ErrorCode, type Input } from '../../wire/index.ts';
import { Fetch, ListOffsets, OffsetCommit, OffsetFetch, TxnOffsetCommit } from '../../wire/messages/index.ts';
import type {
  FetchRequest,
  ListOffsetsRequest,
  OffsetCommitRequest,
  TxnOffsetCommitRequest,
} from '../../wire/messages/index.ts';
import type { Exchange } from '../traffic/exchange.ts';
import { BoundedMap } from '../traffic/bounded-map.ts';
import type { Check, CheckContext, Outcome } from './check.ts';
import type { SeenRequest } from '../traffic/clients.ts';
import { FIXES } from './fixes.ts';
import type { Member, Members } from './members.ts';
import type { OffsetRange } from '../traffic/offset-ranges.ts';
import { readerKey, type Reads } from './reads.ts';
import type { Report } from './report.ts';
import { firstRecordIn, placeKey, placeName, type Place } from '../traffic/stored-records.ts';

const MAX_POSITIONS = 100_000;
const LATEST = -1;

/** A member that has learnt that its group has no offset for a partition. */
interface Start {
  readonly groupId: string;
  latest?: { readonly offset: number; readonly request: SeenRequest };
}

/** A start at `latest` behind the record at `skipped`. */
interface LateStart extends Place {
  readonly groupId: string;
  readonly offset: number;
  readonly skipped: number;
  readonly requests: readonly [SeenRequest, SeenRequest];
}

export interface SkipSources {
  readonly reads: Reads;
  readonly members: Members;
  /** The log end offsets before the test, by `placeKey`. */
  readonly oldEnds: ReadonlyMap<string, number>;
}

export class Skips implements Check {
  readonly apis = [OffsetCommit, TxnOffsetCommit, OffsetFetch, ListOffsets, Fetch];
  readonly #context: CheckContext;
  readonly #sources: SkipSources;
  /** By group and partition. */
  readonly #committed: BoundedMap<string, number>;
  /** By client id and partition, until the first fetch. */
  readonly #starts: BoundedMap<string, Start>;
  readonly #lateStarts: BoundedMap<string, LateStart>;

  constructor(context: CheckContext, sources: SkipSources) {
    const blind = (limit: number): void =>
      context.report.blind('skipped-records', `only ${limit} positions of groups are kept`);
    this.#context = context;
    this.#sources = sources;
    this.#committed = new BoundedMap(MAX_POSITIONS, blind);
    this.#starts = new BoundedMap(MAX_POSITIONS, blind);
    this.#lateStarts = new BoundedMap(MAX_POSITIONS, blind);
  }

  requested(exchange: Exchange, request: SeenRequest): Outcome | undefined {
    const commit = exchange.bodyOf(OffsetCommit.request) ?? exchange.bodyOf(TxnOffsetCommit.request);
    if (commit !== undefined) {
      // The member can leave before the response.
      const member = this.#sources.members.memberOf(commit.groupId, commit.memberId);
      return { answered: (result) => this.#commits(commit, member, result, request) };
    }
    const { groupId } = exchange.bodyOf(OffsetFetch.request) ?? {};
    if (groupId !== undefined) return { answered: (_, response) => this.#learns(groupId, response, request) };
    if (this.#starts.size === 0) return undefined;
    const list = exchange.bodyOf(ListOffsets.request);
    if (list !== undefined) return { answered: (_, response) => this.#lists(list, response, request) };
    this.#fetches(exchange.bodyOf(Fetch.request)?.topics ?? [], request);
    return undefined;
  }

  /** The group can still seek back. */
  standing(report: Report): void {
    const { reads, members } = this.#sources;
    for (const start of this.#lateStarts.values()) {
      const { groupId, topic, partition, offset, skipped, requests } = start;
      if (reads.unsent(members.clientIdsOf(groupId), start, [skipped, skipped + 1]).length === 0) continue;
      report.add({
        kind: 'skipped-records',
        severity: 'warning',
        client: requests[0].client,
        message:
          `The group ${JSON.stringify(groupId)} had no offset for ${placeName(start)} and began at its end, offset ${offset}. ` +
          `It was not sent the records from offset ${skipped}, which this test has written.`,
        fix: FIXES.earliest,
        topic: topic.name,
        group: groupId,
        offsets: [skipped, offset].map((each) => ({ partition, offset: each })),
        requests,
      });
    }
  }

  clear(): void {
    this.#lateStarts.clear();
  }

  #commits(
    { groupId, memberId, topics }: OffsetCommitRequest | TxnOffsetCommitRequest,
    member: Member | undefined,
    result: unknown,
    request: SeenRequest,
  ): void {
    const { stored } = this.#context;
    const accepted = new Set<string>();
    for (const named of (result as Input<typeof OffsetCommit.response>).topics ?? []) {
      const topic = stored.topicOf(named);
      for (const { partitionIndex: partition = 0, errorCode = ErrorCode.NONE } of named.partitions ?? [])
        if (topic !== undefined && errorCode === ErrorCode.NONE) accepted.add(placeKey({ topic, partition }));
    }
    // Tools set offsets without being a member. Other members have joined before a restore, or an earlier run of the broker.
    if (member === undefined && memberId !== '' && accepted.size > 0)
      this.#sources.members.blind(`the join of a member of ${JSON.stringify(groupId)} was not seen`);
    for (const named of topics) {
      const topic = stored.topicOf(named);
      for (const { partitionIndex: partition, committedOffset } of named.partitions) {
        if (topic === undefined || !accepted.has(placeKey({ topic, partition }))) continue;
        if (member !== undefined) this.#checkCommit(member, { topic, partition }, committedOffset, request);
        this.#notePosition(groupId, { topic, partition }, committedOffset);
      }
    }
  }

  #notePosition(groupId: string, place: Place, offset: number): void {
    if (offset < 0) this.#committed.delete(readerKey(groupId, place));
    else this.#committed.set(readerKey(groupId, place), offset);
  }

  #checkCommit({ groupId, joined }: Member, place: Place, committed: number, request: SeenRequest): void {
    const { reads, members } = this.#sources;
    // The admin client of kafkajs joins the group to set its offsets, but does not fetch.
    if (!reads.hasFetchedSince(joined.client.id, place, joined.order)) return;
    const before = this.#committed.get(readerKey(groupId, place));
    // In a full map, a missing position does not mean that the group has none.
    if (before === undefined && this.#committed.size === MAX_POSITIONS) return;
    const clientIds = members.clientIdsOf(groupId);
    const from = before ?? reads.firstSent(clientIds, place);
    for (const gap of from < committed ? reads.unsent(clientIds, place, [from, committed]) : []) {
      const skipped = this.#firstRecord(place, gap);
      if (skipped === undefined) continue;
      return this.#context.report.add({
        kind: 'skipped-records',
        severity: 'error',
        client: joined.client,
        message:
          `The group ${JSON.stringify(groupId)} committed offset ${committed} of ${placeName(place)}, but had not been sent ` +
          `the records from offset ${skipped} to ${gap[1] - 1}.`,
        fix: FIXES.commit,
        topic: place.topic.name,
        group: groupId,
        offsets: [skipped, committed].map((offset) => ({ partition: place.partition, offset })),
        requests: [request],
      });
    }
  }

  #firstRecord(place: Place, [from, to]: OffsetRange): number | undefined {
    const { stored, report } = this.#context;
    return from < to
      ? stored.read(place, [report, 'skipped-records'], (log) => firstRecordIn(log, from, to))
      : undefined;
  }

  /** @param onlyGroup the group of a request before version 8 */
  #learns(onlyGroup: string, response: unknown, { client }: SeenRequest): void {
    const { groups = [], topics: ofOnlyGroup = [] } = response as Input<typeof OffsetFetch.response>;
    for (const { groupId = '', topics = [] } of [...groups, { groupId: onlyGroup, topics: ofOnlyGroup }])
      for (const named of topics) {
        const topic = this.#context.stored.topicOf(named);
        for (const {
          partitionIndex: partition = 0,
          committedOffset = -1,
          errorCode = ErrorCode.NONE,
        } of named.partitions ?? []) {
          if (topic === undefined || errorCode !== ErrorCode.NONE) continue;
          this.#notePosition(groupId, { topic, partition }, committedOffset);
          const key = readerKey(client.id, { topic, partition });
          if (committedOffset >= 0) this.#starts.delete(key);
          else if (this.#sources.members.clientIdsOf(groupId).has(client.id)) this.#starts.set(key, { groupId });
        }
      }
  }

  #lists({ topics }: ListOffsetsRequest, response: unknown, request: SeenRequest): void {
    for (const { name, partitions = [] } of (response as Input<typeof ListOffsets.response>).topics ?? []) {
      const topic = this.#context.stored.topicOf({ name });
      const asked = topics.find((each) => each.name === name)?.partitions ?? [];
      const forLatest = new Set(
        asked.filter(({ timestamp }) => timestamp === LATEST).map((each) => each.partitionIndex),
      );
      for (const { partitionIndex: partition = 0, offset = -1 } of partitions) {
        const start = topic && this.#starts.get(readerKey(request.client.id, { topic, partition }));
        if (start !== undefined && offset >= 0 && forLatest.has(partition)) start.latest = { offset, request };
      }
    }
  }

  #fetches(topics: FetchRequest['topics'], request: SeenRequest): void {
    for (const named of topics) {
      const topic = this.#context.stored.topicOf(named);
      if (topic === undefined) continue;
      for (const { partition, fetchOffset: offset } of named.partitions) {
        const place = { topic, partition };
        const key = readerKey(request.client.id, place);
        const { groupId = '', latest } = this.#starts.get(key) ?? {};
        this.#starts.delete(key);
        if (latest?.offset !== offset) continue;
        const { reads, members, oldEnds } = this.#sources;
        const gaps = reads.unsent(members.clientIdsOf(groupId), place, [oldEnds.get(placeKey(place)) ?? 0, offset]);
        const skipped = gaps.map((gap) => this.#firstRecord(place, gap)).find((each) => each !== undefined);
        if (skipped === undefined) continue;
        this.#lateStarts.set(readerKey(groupId, place), {
          ...place,
          groupId,
          offset,
          skipped,
          requests: [latest.request, request],
        });
      }
    }
  }
}
