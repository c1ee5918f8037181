import { canBeHidden, missingCoordinators, type Client } from '../../client/index.ts';

/** The brokers may log each check as a denial, so its result is kept for this time, ms. */
const KEPT_MS = 30_000;

const NOUNS = { Topic: 'topics', Group: 'groups', TransactionalId: 'transactions' } as const;
type Resource = keyof typeof NOUNS;

/** Tells why the lists of a user can be incomplete. Each method resolves to null if the list is complete. */
export class Sight {
  readonly #client: Client;
  readonly #known = new Map<Resource, { readonly isLimited: boolean; readonly atMs: number }>();

  constructor(client: Client) {
    this.#client = client;
  }

  topicsGap(): Promise<string | null> {
    return this.#hidden('Topic');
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

  /** The user has changed the ACLs. */
  outdate(): void {
    this.#known.clear();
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
