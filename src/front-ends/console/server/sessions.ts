import { Slots, systemClock, systemRandom } from '../../../base/index.ts';
import type { HttpClient } from '../../../adapters/http/index.ts';
import type { ConsoleTarget } from '../target.ts';
import { DeclaredSecrets } from './connect/declared-secrets.ts';
import { MoveRun } from './move-run.ts';
import { Refusal } from './refusal.ts';
import { checkPassword, Session, VIEW_MS, type SharedState } from './session.ts';

/** A further session ends the least recently used one of the user with the most sessions. */
const MAX_SESSIONS = 100;
const IDLE_MS = 12 * 3_600_000;
/** A session ends at most this long after the password of its user has changed, ms. */
const RECHECK_MS = 60_000;

interface Entry {
  readonly session: Session;
  usedMs: number;
  checkedMs: number;
  /** The last check of the password. All calls wait for it, not only the one that began it. */
  checking?: Promise<unknown>;
}

/** The sessions of a console: one for each sign-in, or without passwords one for each certificate and address. */
export class Sessions {
  readonly #target: ConsoleTarget;
  readonly #shared: SharedState = {
    moveRun: new MoveRun(),
    sendingBack: new Slots(1),
    declaredSecrets: new DeclaredSecrets(),
    results: new Map(),
    signIns: {
      count: (user) => this.#entriesOf(user).length,
      outdate: (user) => this.#entriesOf(user).forEach((entry) => (entry.checkedMs = -Infinity)),
    },
  };
  /** In the order of their last use. */
  readonly #entries = new Map<string, Entry>();

  constructor(target: ConsoleTarget) {
    this.#target = target;
  }

  /** Resolves to the token of the new session. */
  async signIn(user: string, password: string, address: string): Promise<string> {
    if (this.#target.mechanisms === undefined) throw new Refusal('off', 'this console has no sign-in');
    const identity = { tool: 'console', user, password, address } as const;
    await checkPassword(this.#target, identity);
    const token = systemRandom.bytes(32).toString('base64url');
    this.#add(token, new Session(this.#target, this.#shared, identity));
    return token;
  }

  signOut(token: string): void {
    if (this.#target.mechanisms !== undefined) this.#end(token);
  }

  async find(token: string, { user: certified, address }: HttpClient): Promise<Session | undefined> {
    const hasPasswords = this.#target.mechanisms !== undefined;
    const key = hasPasswords ? token : `${address} ${certified ?? ''}`;
    const now = systemClock.elapsed();
    for (const [old, { usedMs }] of this.#entries) if (now - usedMs > IDLE_MS) this.#end(old);
    const entry = this.#entries.get(key);
    if (entry === undefined)
      return hasPasswords
        ? undefined
        : this.#add(key, new Session(this.#target, this.#shared, { tool: 'console', user: certified, address }));
    entry.usedMs = now;
    this.#entries.delete(key);
    this.#entries.set(key, entry);
    const { user, password } = entry.session.identity;
    if (user !== undefined && password !== undefined && now - entry.checkedMs > RECHECK_MS) {
      entry.checkedMs = now;
      // A broker that does not answer is no reason to end the session.
      entry.checking = checkPassword(this.#target, entry.session.identity, VIEW_MS).catch((error: unknown) => {
        if (error instanceof Refusal && error.kind === 'signIn') this.#end(key);
      });
    }
    await entry.checking;
    return this.#entries.get(key)?.session;
  }

  close(): void {
    this.#shared.moveRun.stop();
    for (const key of this.#entries.keys()) this.#end(key);
  }

  #entriesOf(user: string): Entry[] {
    return [...this.#entries.values()].filter(({ session }) => session.identity.user === user);
  }

  #add(key: string, session: Session): Session {
    const now = systemClock.elapsed();
    this.#entries.set(key, { session, usedMs: now, checkedMs: now });
    if (this.#entries.size > MAX_SESSIONS) {
      const byUser = Map.groupBy([...this.#entries], ([, entry]) => entry.session.identity.user);
      const most = [...byUser.values()].reduce((a, b) => (b.length > a.length ? b : a));
      this.#end(most[0]?.[0] ?? '');
    }
    return session;
  }

  #end(key: string): void {
    this.#entries.get(key)?.session.close();
    this.#entries.delete(key);
  }
}
