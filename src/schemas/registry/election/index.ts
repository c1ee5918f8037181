import { every } from '../../../base/index.ts';
import { isKafkaError } from '../../../client/index.ts';
import { DescribeGroups } from '../../../wire/messages/index.ts';
import { GROUP_ID, GroupMember, type GroupMemberOptions, type Leader } from './member.ts';

export type { Identity } from './identity.ts';
export { GROUP_ID, type Leader } from './member.ts';

export interface OtherRegistries {
  /** Whether the registries of other brokers can get requests. */
  readonly hasOtherWriters: () => boolean;
  /** Whether the cluster has the topic in which groups are stored. */
  readonly hasGroups: () => boolean;
}

export interface ElectionsOptions extends GroupMemberOptions, OtherRegistries {
  /** Runs regularly if there are other registries, because a registry otherwise reads `_schemas` only for a request. */
  readonly preserveIds: () => Promise<void>;
}

/** Maximum wait for the members of the group. */
const DESCRIBE_TIMEOUT_MS = 3_000;
/** Longer than Confluent's default of `kafkastore.timeout.ms` (500 ms), so that clients need not retry during an election. */
const ELECTION_TIMEOUT_MS = 15_000;
const PRESERVE_INTERVAL_MS = 3_000;

/** Determines which registry writes to `_schemas`. */
export class Elections {
  readonly #options: ElectionsOptions;
  readonly #stopPreserving: () => void;
  #member: GroupMember | undefined;
  #preserving: Promise<void> | undefined;

  constructor(options: ElectionsOptions) {
    this.#options = options;
    this.#stopPreserving = every(options.clock, PRESERVE_INTERVAL_MS, () => this.#preserveIds());
  }

  #preserveIds(): void {
    const { preserveIds, hasOtherWriters, logger } = this.#options;
    if (this.#member === undefined && !hasOtherWriters()) return;
    this.#preserving ??= preserveIds()
      .catch((error: unknown) => logger.debug('the highest schema ids were not checked', { error }))
      .finally(() => (this.#preserving = undefined));
  }

  /** Resolves to the registry that writes; to undefined if none is elected in time. */
  async leader(): Promise<Leader | 'this registry' | undefined> {
    if (this.#member === undefined && (await this.#isOnlyRegistry())) return 'this registry';
    this.#member ??= new GroupMember(this.#options);
    const leader = await this.#member.leader(ELECTION_TIMEOUT_MS);
    return leader?.isSelf === true ? 'this registry' : leader;
  }

  /**
   * The only registry writes without an election, which would take seconds. While the group has no coordinator, no other registry
   * can be elected either.
   */
  async #isOnlyRegistry(): Promise<boolean> {
    const { client, hasOtherWriters, hasGroups } = this.#options;
    if (hasOtherWriters()) return false;
    if (!hasGroups()) return true;
    try {
      const { groups } = await client.toCoordinator(
        'group',
        GROUP_ID,
        DescribeGroups,
        { groups: [GROUP_ID], includeAuthorizedOperations: false },
        { timeoutMs: DESCRIBE_TIMEOUT_MS, errorCodeOf: (response) => response.groups[0]?.errorCode },
      );
      return groups.every(({ members }) => members.length === 0);
    } catch (error) {
      if (isKafkaError(error)) return true;
      throw error;
    }
  }

  async close(): Promise<void> {
    this.#stopPreserving();
    await this.#member?.close();
  }
}
