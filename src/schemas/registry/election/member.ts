import type { Clock, Logger, Timer } from '../../../base/index.ts';
import { ClassicMember, isKafkaError, type Client } from '../../../client/index.ts';
import { ErrorCode, errorName } from '../../../wire/index.ts';
import { decodeElection, elect, encodeIdentity, urlOf, type Identity } from './identity.ts';

/** The group in which registries elect their leader, with the default name of Confluent's registry. */
export const GROUP_ID = 'schema-registry';
const PROTOCOL_TYPE = 'sr';
const PROTOCOL = 'v0';

/** Defaults of Confluent's registry, ms. */
const SESSION_TIMEOUT_MS = 10_000;
const HEARTBEAT_MS = 3_000;
/** Time between two attempts after an error. */
const RETRY_MS = 100;

/** Errors that only an operator can resolve. */
const LASTING: readonly number[] = [ErrorCode.INCONSISTENT_GROUP_PROTOCOL, ErrorCode.GROUP_AUTHORIZATION_FAILED];

export interface GroupMemberOptions {
  readonly identity: Identity;
  readonly client: Client;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** The registry that writes to `_schemas`. */
export interface Leader {
  readonly isSelf: boolean;
  readonly url: string;
}

/** Takes part in the elections of the group until it is closed. */
export class GroupMember {
  readonly #options: GroupMemberOptions;
  readonly #member: ClassicMember;
  #leader: Leader | undefined;
  #waiting: (() => void)[] = [];
  #pause: { readonly timer: Timer; readonly end: () => void } | undefined;
  #isClosed = false;

  constructor(options: GroupMemberOptions) {
    this.#options = options;
    this.#member = new ClassicMember(options.client, { groupId: GROUP_ID, sessionTimeoutMs: SESSION_TIMEOUT_MS });
    void this.#run();
  }

  /** Resolves to the leader, or to undefined if there is none within the time. */
  async leader(timeoutMs: number): Promise<Leader | undefined> {
    if (this.#leader !== undefined || this.#isClosed) return this.#leader;
    await new Promise<void>((done) => {
      const timer = this.#options.clock.after(timeoutMs, done);
      this.#waiting.push(() => {
        timer.cancel();
        done();
      });
    });
    return this.#leader;
  }

  async close(): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#elected(undefined);
    this.#pause?.timer.cancel();
    this.#pause?.end();
    await this.#member.leave();
  }

  async #run(): Promise<void> {
    const { logger } = this.#options;
    while (!this.#isClosed) {
      try {
        if (this.#leader === undefined) await this.#join();
        else if (!(await this.#member.heartbeat())) this.#elected(undefined);
      } catch (error) {
        if (isKafkaError(error) && LASTING.includes(error.code))
          logger.warn(`the schema registry cannot join the group ${GROUP_ID}: ${errorName(error.code)}`);
        else logger.debug('an election of the schema registries was interrupted', { error });
        this.#elected(undefined);
      }
      await this.#sleep(this.#leader === undefined ? RETRY_MS : HEARTBEAT_MS);
    }
  }

  async #join(): Promise<void> {
    const { identity } = this.#options;
    const election = await this.#member.join({
      type: PROTOCOL_TYPE,
      protocols: [{ name: PROTOCOL, metadata: encodeIdentity(identity) }],
      assign: async (_, members) => {
        const assignment = elect(members);
        return members.map(({ memberId }) => ({ memberId, assignment }));
      },
    });
    const { leader, hasDuplicateUrls } = decodeElection(election);
    if (hasDuplicateUrls)
      this.#options.logger.warn(
        `several schema registries of the group ${GROUP_ID} use the URL ${urlOf(identity)}: give each its own host and port`,
      );
    else if (leader !== undefined) this.#elected({ url: urlOf(leader), isSelf: urlOf(leader) === urlOf(identity) });
  }

  #elected(leader: Leader | undefined): void {
    this.#leader = leader;
    if (leader === undefined && !this.#isClosed) return;
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const done of waiting) done();
  }

  #sleep(ms: number): Promise<void> {
    if (this.#isClosed) return Promise.resolve();
    return new Promise((end) => (this.#pause = { timer: this.#options.clock.after(ms, end), end }));
  }
}
