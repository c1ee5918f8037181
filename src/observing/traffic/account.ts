import type { MemoryBudget } from '../../server/index.ts';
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
  /** The account has dropped old entries, and is incomplete from now on. */
  overflowed(part: 'members' | 'fetches' | 'offsets'): void;
}

/**
 * The single record of what consumers have done, from a start or a reset to the next reset. Waits, findings and the hunt all read it, so that
 * they cannot disagree.
 */
export class Account {
  readonly members: GroupMembers;
  readonly fetches: Fetches;
  readonly offsets: GroupOffsets;
  readonly missingTopics: MissingTopics;
  readonly unnamedTopics: UnnamedTopics;

  constructor(stored: StoredRecords, budget: MemoryBudget, listener: AccountListener) {
    const members = new GroupMembers(stored, budget, () => listener.overflowed('members'));
    const fetches = new Fetches(stored, budget, listener, () => listener.overflowed('fetches'));
    this.members = members;
    this.fetches = fetches;
    this.offsets = new GroupOffsets({ stored, members, fetches }, budget, listener, () =>
      listener.overflowed('offsets'),
    );
    this.missingTopics = new MissingTopics(stored, budget, listener);
    this.unnamedTopics = new UnnamedTopics(stored, budget);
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
