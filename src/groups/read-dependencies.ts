import type { ReadDependencies } from '../coordinator/index.ts';
import type { GroupRecord } from './group-records.ts';
import type { GroupRequest } from './group-requests.ts';
import { handlerOf } from './kinds.ts';

const MARKERS = 'markers';
const offsetsOf = (groupId: string): string => `offsets ${groupId}`;
const membersOf = (groupId: string): string => `members ${groupId}`;

/** Keeps stable groups working, and offsets readable, while the records of other groups cannot be committed. */
export const groupReads: ReadDependencies<GroupRequest, GroupRecord> = {
  changedBy(record) {
    if (record.type === 'transactionMarker') return MARKERS;
    const isOffset = record.type === 'offsetCommit' || record.type === 'pendingOffset';
    return isOffset ? offsetsOf(record.groupId) : membersOf(record.groupId);
  },

  readBy({ api, request }) {
    if (api === 'offsetFetch') return [offsetsOf(request.groupId), MARKERS];
    const reads = handlerOf(api)?.reads;
    // Operators need lists and descriptions during an outage, and no member acts on them.
    if (api === 'listGroups' || reads === 'nothing') return [];
    return reads === 'members' && 'groupId' in request ? [membersOf(request.groupId)] : undefined;
  },
};
