import { SCHEMAS_TOPIC } from '../../schemas/registry/index.ts';
import { REMOTE_METADATA_TOPIC } from '../../replication/index.ts';

export const GROUPS_TOPIC = '__consumer_offsets';

/** A restored cluster creates these topics anew when it needs them. */
export const UNSAVED_TOPICS: ReadonlySet<string> = new Set(['__transaction_state', '__share_group_state']);

/** A restore writes the records of these topics itself. */
export const REWRITTEN_TOPICS: ReadonlySet<string> = new Set([GROUPS_TOPIC, SCHEMAS_TOPIC, REMOTE_METADATA_TOPIC]);
