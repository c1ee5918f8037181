import type { RemoveUserScramCredentialRecord, UserScramCredentialRecord } from '../wire/messages/logs/index.ts';
import { ImmutableMap } from './immutable-map.ts';

/** SCRAM mechanisms by their numbers in requests and records (KIP-554). */
export const ScramMechanism = { 'SCRAM-SHA-256': 1, 'SCRAM-SHA-512': 2 } as const;

/** The data that a server stores to verify a password (RFC 5802). The password cannot be derived from it. */
export interface ScramCredential {
  readonly user: string;
  /** One of ScramMechanism. */
  readonly mechanism: number;
  readonly salt: Buffer;
  readonly storedKey: Buffer;
  readonly serverKey: Buffer;
  readonly iterations: number;
}

type OfUser = ReadonlyMap<number, ScramCredential>;
const NOTHING: OfUser = new Map();

/** All SCRAM credentials of an image. */
export class ScramCredentials {
  static readonly EMPTY = new ScramCredentials(ImmutableMap.empty());

  readonly #users: ImmutableMap<OfUser>;

  constructor(users: ImmutableMap<OfUser>) {
    this.#users = users;
  }

  /** A user's credentials by mechanism; empty if there are none. */
  of(user: string): OfUser {
    return this.#users.get(user) ?? NOTHING;
  }

  /** All users with credentials, in no particular order. */
  users(): string[] {
    return Array.from(this.#users.entries(), ([user]) => user);
  }

  with(changed: Iterable<readonly [user: string, credentials: OfUser]>): ScramCredentials {
    const users = this.#users.draft();
    for (const [user, credentials] of changed) users.set(user, credentials.size === 0 ? undefined : credentials);
    return new ScramCredentials(users.toMap());
  }
}

/** Applies credential records to the credentials of an image. */
export class ScramCredentialsDelta {
  readonly #before: ScramCredentials;
  readonly #drafts = new Map<string, Map<number, ScramCredential>>();

  constructor(before: ScramCredentials) {
    this.#before = before;
  }

  set({ name: user, mechanism, salt, storedKey, serverKey, iterations }: UserScramCredentialRecord): void {
    // Copied, since the fields of a decoded record are views that keep its whole batch in memory.
    const [ownSalt, ownStoredKey, ownServerKey] = [salt, storedKey, serverKey].map((bytes) => Buffer.from(bytes));
    this.#draft(user).set(mechanism, {
      user,
      mechanism,
      salt: ownSalt as Buffer,
      storedKey: ownStoredKey as Buffer,
      serverKey: ownServerKey as Buffer,
      iterations,
    });
  }

  remove({ name, mechanism }: RemoveUserScramCredentialRecord): void {
    this.#draft(name).delete(mechanism);
  }

  apply(): ScramCredentials {
    return this.#drafts.size === 0 ? this.#before : this.#before.with(this.#drafts);
  }

  #draft(user: string): Map<number, ScramCredential> {
    let draft = this.#drafts.get(user);
    if (draft === undefined) this.#drafts.set(user, (draft = new Map(this.#before.of(user))));
    return draft;
  }
}
