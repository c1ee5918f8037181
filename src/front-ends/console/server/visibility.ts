import { within } from '../../../base/index.ts';
import { asValue, canBeHidden, missingCoordinators, type Client } from '../../../client/index.ts';
import type { TopicState } from '../../../schemas/readable-records/index.ts';
import { stateOf } from './internal-topics.ts';
import { FIGURE_MS } from './sample.ts';

/** The brokers may log each check as a denial, so its result is kept for this time, ms. */
const KEPT_MS = 30_000;

const NOUNS = { Topic: 'topics', Group: 'groups', TransactionalId: 'transactions' } as const;
type Resource = keyof typeof NOUNS;

/** Tells what a user cannot see. Each gap is the reason why a list can be incomplete, or null if it is complete. */
export class Visibility {
  readonly #client: Client;
  readonly #known = new Map<Resource, { readonly isLimited: boolean; readonly atMs: number }>();
  #topic: { readonly name: string; readonly state: Promise<TopicState>; readonly atMs: number } | undefined;

  constructor(client: Client) {
    this.#client = client;
  }

  topicsGap(): Promise<string | null> {
    return this.#hidden('Topic');
  }

  /** True also if that is unknown. */
  async hidesTopics(): Promise<boolean> {
    return (await this.topicsGap().catch(asValue)) !== null;
  }

  async groupsGap(): Promise<string | null> {
    return joined((await missingCoordinators(this.#client, 'group'))?.detail, await this.#hidden('Group'));
  }

  async transactionsGap(): Promise<string | null> {
    return joined(
      (await missingCoordinators(this.#client, 'transaction'))?.detail,
      await this.#hidden('TransactionalId'),
    );
  }

  /** Whether the topic is an internal one, for the views of its page. A change examines it again. */
  stateOf(name: string): Promise<TopicState> {
    const atMs = this.#client.clock.elapsed();
    if (this.#topic?.name !== name || atMs - this.#topic.atMs > KEPT_MS) {
      const state = stateOf(this.#client, name).catch((error: unknown) => ({ doubt: asValue(error).message }));
      this.#topic = { name, state, atMs };
    }
    // A broker that has just failed would delay the page.
    return within(this.#client.clock, FIGURE_MS, this.#topic.state, { doubt: 'its records have not arrived yet' });
  }

  /** The user has changed the ACLs. */
  outdate(): void {
    this.#known.clear();
    this.#topic = undefined;
  }

  async #hidden(type: Resource): Promise<string | null> {
    const atMs = this.#client.clock.elapsed();
    let known = this.#known.get(type);
    if (known === undefined || atMs - known.atMs > KEPT_MS)
      this.#known.set(type, (known = { isLimited: await canBeHidden(this.#client, type), atMs }));
    return known.isLimited ? `${NOUNS[type]} that no ACL lets you describe are left out` : null;
  }
}

const joined = (...gaps: readonly (string | null | undefined)[]): string | null =>
  gaps.filter(Boolean).join('; ') || null;
