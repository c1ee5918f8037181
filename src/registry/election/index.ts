import { GroupMember, type GroupMemberOptions, type Leader } from './member.ts';

export type { Identity } from './identity.ts';
export { GROUP_ID, type Leader } from './member.ts';

export interface ElectionsOptions extends GroupMemberOptions {
  /** Whether no other registry can be running. This one then writes without an election, which would take seconds. */
  readonly isOnlyRegistry: () => Promise<boolean>;
}

/** Longer than Confluent's default of `kafkastore.timeout.ms` (500 ms), so that clients need not retry during an election. */
const ELECTION_TIMEOUT_MS = 15_000;

/** Determines which registry writes to `_schemas`. */
export class Elections {
  readonly #options: ElectionsOptions;
  #member: GroupMember | undefined;

  constructor(options: ElectionsOptions) {
    this.#options = options;
  }

  /** Resolves to the registry that writes; to undefined if none is elected in time. */
  async leader(): Promise<Leader | 'this registry' | undefined> {
    if (this.#member === undefined && (await this.#options.isOnlyRegistry())) return 'this registry';
    this.#member ??= new GroupMember(this.#options);
    const leader = await this.#member.leader(ELECTION_TIMEOUT_MS);
    return leader?.isSelf === true ? 'this registry' : leader;
  }

  async close(): Promise<void> {
    await this.#member?.close();
  }
}
