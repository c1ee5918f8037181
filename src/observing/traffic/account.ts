import type { Exchange } from './exchange.ts';
import type { SeenRequest } from './clients.ts';
import { Fetches, type FetchListener } from './fetches.ts';
import { GroupMembers } from './group-members.ts';
import { GroupOffsets, type OffsetListener } from './group-offsets.ts';
import { MissingTopics, type TopicListener } from './missing-topics.ts';
import type { Outcome } from './outcome.ts';
import type { StoredRecords } from './stored-records.ts';
import { UnnamedTopics } from './unnamed-topics.ts';

export interface AccountListener extends FetchListener, OffsetListener, TopicListener {
  /** The account has reached a limit, and is incomplete from now on. */
  overflowed(part: 'members' | 'fetches' | 'offsets', reason: string): void;
}

/**
 * The one record of what consumers have done, from a start or a reset to the next reset. Waits, findings and the hunt all ask it, so
 * that they cannot disagree.
 */
export class Account {
  readonly members: GroupMembers;
  readonly fetches: Fetches;
  readonly offsets: GroupOffsets;
  readonly missingTopics: MissingTopics;
  readonly unnamedTopics: UnnamedTopics;

  constructor(stored: StoredRecords, listener: AccountListener) {
    this.missingTopics = new MissingTopics(stored, listener);
    this.unnamedTopics = new UnnamedTopics(stored);
    this.members = new GroupMembers(stored, (reason) => listener.overflowed('members', reason));
    this.fetches = new Fetches(stored, listener, (reason) => listener.overflowed('fetches', reason));
    this.offsets = new GroupOffsets({ stored, members: this.members, fetches: this.fetches }, listener, (reason) =>
      listener.overflowed('offsets', reason),
    );
  }

  requested(exchange: Exchange, request: SeenRequest): Outcome | undefined {
    this.unnamedTopics.note(exchange, request);
    // The offsets come first, because they ask whether this is the first fetch of a connection.
    return (
      this.offsets.requested(exchange, request) ??
      this.fetches.requested(exchange, request) ??
      this.members.requested(exchange, request) ??
      this.missingTopics.requested(exchange, request)
    );
  }

  /** Forgets what belongs to the records that `clear` has deleted, and to their test. */
  clear(): void {
    this.fetches.clear();
    this.missingTopics.clear();
  }
}
