/**
 * `skipped-records`. A Fetch request names no group, so a record counts as sent to a group if any connection with the client id of
 * a member has got it.
 */
import type { RecentMap } from '../../server/index.ts';
import { readerKey } from '../traffic/fetches.ts';
import type { Commit, CommitSource, StartAtEnd } from '../traffic/group-offsets.ts';
import type { OffsetRange } from '../traffic/offset-ranges.ts';
import { firstRecordIn, placeKey, placeName, type Place } from '../traffic/stored-records.ts';
import type { Check, CheckContext } from './check.ts';
import { KINDS_OF_MEMBERS } from './departures.ts';
import { FIXES } from './fixes.ts';
import type { Report } from './report.ts';

/** A start at `latest` that has passed the record at `skipped`. */
interface LateStart extends StartAtEnd {
  readonly groupId: string;
  readonly skipped: number;
}

export class Skips implements Check {
  readonly #context: CheckContext;
  readonly #oldEnds: ReadonlyMap<string, number>;
  readonly #lateStarts: RecentMap<LateStart>;

  /** @param oldEnds the log end offsets before the test, by `placeKey` */
  constructor(context: CheckContext, oldEnds: ReadonlyMap<string, number>) {
    this.#context = context;
    this.#oldEnds = oldEnds;
    this.#lateStarts = context.mapFor('skipped-records');
  }

  beganAtEnd(start: StartAtEnd): void {
    const { groupId, isNewMember, offset } = start;
    if (groupId === undefined || !isNewMember) return;
    const gaps = this.#unsent(groupId, start, [this.#oldEnds.get(placeKey(start)) ?? 0, offset]);
    const skipped = gaps.map((gap) => this.#firstRecord(start, gap)).find((each) => each !== undefined);
    if (skipped !== undefined) this.#lateStarts.set(readerKey(groupId, start), { ...start, groupId, skipped });
  }

  accepted(commit: Commit, { isFromMember, member, before }: CommitSource): void {
    const { account, report } = this.#context;
    const { groupId, topic, partition, offset, request } = commit;
    const joined = member?.joined?.request;
    // Such a member has joined before a restore, or an earlier run of the broker.
    if (joined === undefined && isFromMember)
      for (const kind of KINDS_OF_MEMBERS)
        report.blind(kind, `the join of a member of ${JSON.stringify(groupId)} was not seen`);
    if (joined === undefined || before === 'unknown') return;
    // The admin client of kafkajs joins the group to set its offsets, but does not fetch.
    if (!account.fetches.hasFetchedSince(joined.client.id, commit, joined.order)) return;
    const from = before ?? account.fetches.firstSent(account.members.clientIdsOf(groupId), commit);
    for (const gap of from < offset ? this.#unsent(groupId, commit, [from, offset]) : []) {
      const skipped = this.#firstRecord(commit, gap);
      if (skipped === undefined) continue;
      return report.add({
        kind: 'skipped-records',
        severity: 'error',
        client: joined.client,
        message:
          `The group ${JSON.stringify(groupId)} committed offset ${offset} of ${placeName(commit)}, but had not been sent ` +
          `the records from offset ${skipped} to ${gap[1] - 1}.`,
        fix: FIXES.commit,
        topic: topic.name,
        group: groupId,
        offsets: [skipped, offset].map((each) => ({ partition, offset: each })),
        requests: [request],
      });
    }
  }

  /** The group can still seek back. */
  standing(report: Report): void {
    for (const start of this.#lateStarts.values()) {
      const { groupId, topic, partition, offset, skipped, requests } = start;
      if (this.#unsent(groupId, start, [skipped, skipped + 1]).length === 0) continue;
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

  /** Empty, and reported as blind, if that is unknown. */
  #unsent(groupId: string, place: Place, range: OffsetRange): readonly OffsetRange[] {
    const { account, report } = this.#context;
    const gaps = account.fetches.unsent(account.members.clientIdsOf(groupId), place, range);
    if (gaps === undefined) report.blind('skipped-records', 'not all reads of the group are known');
    return gaps ?? [];
  }

  #firstRecord(place: Place, [from, to]: OffsetRange): number | undefined {
    const { stored, report } = this.#context;
    return from < to
      ? stored.read(place, [report, 'skipped-records'], (log) => firstRecordIn(log, from, to))
      : undefined;
  }
}
