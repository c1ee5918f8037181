import { within, type Clock } from '../../base/index.ts';
import { EtcdGateway, type GatewayAddress, type GatewayFailure, type GatewayReply } from './etcd-gateway.ts';
import type { EtcdOptions } from './etcd-options.ts';
import type { StoreFigures } from './quorum-store.ts';

/** The token has expired, or the users have changed since it was issued. */
const STALE_TOKEN =
  /invalid auth token|revision (of|in) auth store is old|revision in header is old|user name is empty/;
/** etcd checks the password with bcrypt, which can take longer than a call may wait. The next call then has the token. */
const SIGN_IN_TIMEOUT_MS = 10_000;

type Session = { readonly kind: 'signed in'; readonly token: string | undefined } | GatewayFailure;

/** A member of etcd, with the user's session there. */
export class EtcdMember {
  readonly #gateway: EtcdGateway;
  readonly #login: EtcdOptions['login'];
  readonly #clock: Clock;
  #session: Promise<Session> | undefined;

  constructor(address: GatewayAddress, { login, clock }: EtcdOptions) {
    this.#gateway = new EtcdGateway(address, clock);
    this.#login = login;
    this.#clock = clock;
  }

  get name(): string {
    return this.#gateway.name;
  }

  /** @param deadlineMs on the monotonic clock */
  async post(method: string, body: object, deadlineMs: number): Promise<GatewayReply> {
    const reply = await this.#post(method, body, deadlineMs);
    if (reply.kind !== 'rejected' || this.#login === undefined || !STALE_TOKEN.test(reply.reason)) return reply;
    this.#session = undefined;
    return this.#post(method, body, deadlineMs);
  }

  /** From the page `/metrics`, because `maintenance/status` lacks the quota before etcd 3.6, and may need the role root. */
  async figures(timeoutMs: number): Promise<StoreFigures | undefined> {
    const deadlineMs = this.#clock.elapsed() + timeoutMs;
    const page = (await this.#gateway.page('/metrics', timeoutMs)) ?? '';
    const valueOf = (name: string): number => Number(new RegExp(`^etcd_${name} (\\S+)$`, 'm').exec(page)?.[1]);
    const [sizeBytes, quota] = [valueOf('mvcc_db_total_size_in_bytes'), valueOf('server_quota_backend_bytes')];
    if (Number.isNaN(sizeBytes + quota)) return undefined;
    const list = await this.post('cluster/member/list', {}, deadlineMs);
    const { members } = ((list.kind === 'response' && list.body) || {}) as { readonly members?: unknown };
    return {
      members: Array.isArray(members) ? members.length : undefined,
      hasLeader: valueOf('server_has_leader') === 1,
      sizeBytes,
      // A negative quota turns the limit off.
      quotaBytes: quota > 0 ? quota : Infinity,
    };
  }

  close(): void {
    this.#gateway.close();
  }

  async #post(method: string, body: object, deadlineMs: number): Promise<GatewayReply> {
    const leftMs = (): number => deadlineMs - this.#clock.elapsed();
    if (this.#login === undefined) return this.#gateway.post(method, body, leftMs());
    const late: Session = { kind: 'unsent', reason: `${this.name}: no response to the sign-in in time` };
    const session = await within(this.#clock, leftMs(), (this.#session ??= this.#signIn(this.#login)), late);
    return session.kind === 'signed in' ? this.#gateway.post(method, body, leftMs(), session.token) : session;
  }

  async #signIn(login: object): Promise<Session> {
    const reply = await this.#gateway.post('auth/authenticate', login, SIGN_IN_TIMEOUT_MS);
    if (reply.kind === 'response') {
      const { token } = (reply.body ?? {}) as { readonly token?: unknown };
      if (typeof token === 'string') return { kind: 'signed in', token };
    } else if (reply.reason.includes('authentication is not enabled')) {
      // Operators give the clients their passwords before they enable authentication.
      return { kind: 'signed in', token: undefined };
    }
    this.#session = undefined;
    return { kind: 'unsent', reason: reply.kind === 'response' ? `${this.name}: no token` : reply.reason };
  }
}
