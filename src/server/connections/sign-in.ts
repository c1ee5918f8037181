import { assert, type AuditLog, type Clock, type Logger } from '../../base/index.ts';
import type {
  SaslExchange,
  SaslSettings,
  SaslStep,
  SignedIn,
  SignInRefused,
} from '../../security/authentication/index.ts';
import { principalText, type Principal } from '../../metadata/index.ts';
import {
  apiKeyOf,
  decodeMessage,
  encodeResponseFrame,
  ErrorCode,
  errorResponse,
  Reader,
  readRequestHeader,
  WireError,
  type Chunk,
  type RequestFrameHeader,
} from '../../wire/index.ts';
import { apis, ApiVersions, SaslAuthenticate, SaslHandshake } from '../../wire/messages/index.ts';
import type { ConnectionContext } from './connection-context.ts';
import type { Requests } from './listener-security.ts';
import type { BegunRequest } from '../begun-request.ts';
import { RefusedRequestError, type Pipeline } from '../pipeline.ts';

/** A client must wait this long between two re-authentications, ms. */
const MIN_REAUTHENTICATION_INTERVAL_MS = 1_000;

const OF_SIGN_IN: ReadonlySet<number> = new Set([SaslHandshake.request.apiKey, SaslAuthenticate.request.apiKey]);

/** Which requests are expected (SaslServerAuthenticator). */
type State =
  /** ApiVersions once, then SaslHandshake. */
  | { readonly name: 'new' | 'handshake' }
  /** Tokens: in SaslAuthenticate requests, or after SaslHandshake v0 as bare frames. */
  | { readonly name: 'tokens'; readonly mechanism: string; readonly exchange: SaslExchange; readonly isBare: boolean }
  /** After SaslHandshake with another mechanism than before: the next request closes the connection. */
  | { readonly name: 'wrong mechanism'; readonly reason: string }
  | { readonly name: 'signed in' };

type Inner = Requests & Pick<Pipeline, 'intercept'>;

interface Session {
  readonly mechanism: string;
  readonly principal: Principal;
  /** By the monotonic clock; undefined if the session does not end. */
  readonly endsAtMs: number | undefined;
}

/**
 * Handles the requests of a connection whose client must authenticate by SASL. Until then, only ApiVersions, SaslHandshake and
 * SaslAuthenticate are answered. Afterwards, requests are passed on, and the client may authenticate again (KIP-368).
 */
export class SignIn implements Requests {
  readonly #context: ConnectionContext;
  readonly #requests: Inner;
  readonly #sasl: SaslSettings;
  readonly #clock: Clock;
  readonly #logger: Logger;
  /** Undefined once this sign-in is logged: OAUTHBEARER reports a failure in two steps. */
  #audit: AuditLog | undefined;
  #state: State = { name: 'new' };
  #session: Session | undefined;
  #lastRestartMs: number | undefined;

  constructor(
    context: ConnectionContext,
    {
      requests,
      sasl,
      clock,
      logger,
      audit,
    }: {
      readonly requests: Inner;
      readonly sasl: SaslSettings;
      readonly clock: Clock;
      readonly logger: Logger;
      readonly audit?: AuditLog | undefined;
    },
  ) {
    this.#context = context;
    this.#requests = requests;
    this.#sasl = sasl;
    this.#clock = clock;
    this.#logger = logger;
    this.#audit = audit;
    context.maxRequestBytes = sasl.maxRequestBytes;
  }

  get isCrowded(): boolean {
    return this.#requests.isCrowded;
  }

  outstanding(bytes: number): () => void {
    return this.#requests.outstanding(bytes);
  }

  isPipelined(apiKey: number): boolean {
    return this.#state.name === 'signed in' && this.#requests.isPipelined(apiKey);
  }

  begin(frame: Buffer, connection: ConnectionContext, arrivedMs: number): BegunRequest {
    if (this.#state.name === 'signed in') {
      if (!this.#restarts(frame)) {
        const endsAtMs = this.#session?.endsAtMs ?? Infinity;
        if (this.#clock.elapsed() <= endsAtMs) return this.#requests.begin(frame, connection, arrivedMs);
        return refusal('the session has ended, and the client did not authenticate again (connections.max.reauth.ms)');
      }
      this.#state = { name: 'handshake' };
    }
    const isBare = this.#state.name === 'tokens' && this.#state.isBare;
    return !isBare && OF_SIGN_IN.has(apiKeyOf(frame))
      ? this.#requests.intercept(frame, connection, (kept) => this.#beginOrRefuse(kept, connection, arrivedMs))
      : this.#beginOrRefuse(frame, connection, arrivedMs);
  }

  #beginOrRefuse(frame: Buffer, connection: ConnectionContext, arrivedMs: number): BegunRequest {
    try {
      return this.#begin(frame, connection, arrivedMs);
    } catch (error) {
      // Like Pipeline.begin, this must not throw, because the connection would stay open without a response.
      return refusal(
        error instanceof WireError
          ? 'a malformed request before authentication'
          : `the authentication failed: ${(error as Error).message}`,
      );
    }
  }

  /** Whether this request starts a re-authentication. */
  #restarts(frame: Buffer): boolean {
    if (this.#session?.endsAtMs === undefined || apiKeyOf(frame) !== SaslHandshake.request.apiKey) return false;
    const nowMs = this.#clock.elapsed();
    if (this.#lastRestartMs !== undefined && nowMs - this.#lastRestartMs < MIN_REAUTHENTICATION_INTERVAL_MS)
      return false;
    this.#lastRestartMs = nowMs;
    return true;
  }

  #begin(frame: Buffer, connection: ConnectionContext, arrivedMs: number): BegunRequest {
    const state = this.#state;
    if (state.name === 'wrong mechanism') return refusal(state.reason);
    if (state.name === 'tokens' && state.isBare) return this.#step(state, frame, undefined);
    const reader = new Reader(frame);
    const header = readRequestHeader(reader, (apiKey) => apis.get(apiKey)?.request.flexibleSince);
    connection.lastClientId = header.clientId;
    const { apiKey, apiVersion } = header;
    if (state.name === 'tokens') {
      if (!isSupported(header)) return refusal(unexpected(header));
      const body = frame.subarray(header.bodyAt);
      if (apiKey !== SaslAuthenticate.request.apiKey) return this.#answerUnexpected(header, body);
      const { authBytes } = decodeMessage(SaslAuthenticate.request, apiVersion, body);
      return this.#step(state, authBytes, header);
    }
    if (apiKey === ApiVersions.request.apiKey && (state.name === 'new' || connection.repeatsApiVersions)) {
      if (isSupported(header)) this.#state = { name: 'handshake' };
      return this.#requests.begin(frame, connection, arrivedMs);
    }
    if (apiKey !== SaslHandshake.request.apiKey || !isSupported(header))
      return refusal(
        `the client must authenticate first, and sent a request with api key ${apiKey}: set security.protocol`,
      );
    const { mechanism } = decodeMessage(SaslHandshake.request, apiVersion, frame.subarray(header.bodyAt));
    return this.#answerHandshake(mechanism, header);
  }

  /** Any other request than SaslAuthenticate after the handshake gets ILLEGAL_SASL_STATE, and ends the connection. */
  #answerUnexpected(header: RequestFrameHeader, body: Buffer): BegunRequest {
    const { apiKey, apiVersion, correlationId } = header;
    const api = apis.get(apiKey);
    assert(api !== undefined, 'the request has a supported version');
    const request = decodeMessage(api.request, apiVersion, body);
    const reply = errorResponse(api, apiVersion, request, ErrorCode.ILLEGAL_SASL_STATE);
    const answer = encodeResponseFrame(api.response, apiVersion, correlationId, reply);
    return this.#endAfter(answer, { kind: 'refused', reason: unexpected(header) }, ErrorCode.ILLEGAL_SASL_STATE);
  }

  #answerHandshake(mechanism: string, header: RequestFrameHeader): BegunRequest {
    const { mechanisms } = this.#sasl;
    const answer = (errorCode: number): readonly Chunk[] =>
      encodeResponseFrame(SaslHandshake.response, header.apiVersion, header.correlationId, {
        errorCode,
        mechanisms: [...mechanisms],
      });
    if (!mechanisms.includes(mechanism)) {
      const reason = `the client requested the SASL mechanism ${mechanism}; enabled: ${mechanisms.join(', ')}`;
      const errorCode = ErrorCode.UNSUPPORTED_SASL_MECHANISM;
      return this.#endAfter(answer(errorCode), { kind: 'refused', reason }, errorCode);
    }
    const before = this.#session?.mechanism ?? mechanism;
    if (before === mechanism)
      this.#state = {
        name: 'tokens',
        mechanism,
        exchange: this.#sasl.begin(mechanism),
        isBare: header.apiVersion === 0,
      };
    else {
      const reason = `the client authenticated with ${before}, and cannot authenticate again with ${mechanism}`;
      this.#state = { name: 'wrong mechanism', reason };
    }
    return begun(answer(ErrorCode.NONE));
  }

  /** @param header undefined for a bare token */
  #step(state: State & { name: 'tokens' }, token: Buffer, header: RequestFrameHeader | undefined): BegunRequest {
    const next = state.exchange.next(token);
    if (!(next instanceof Promise)) return this.#answer(next, state.mechanism, header);
    const reply = next.then((step) => this.#answer(step, state.mechanism, header).reply);
    return { ready: undefined, reply, timing: undefined };
  }

  #answer(step: SaslStep, mechanism: string, header: RequestFrameHeader | undefined): BegunRequest {
    if (step.kind === 'refused') return this.#refuse(step, header, mechanism);
    if (step.kind === 'continue') {
      const { clientAddress: address, listener } = this.#context;
      if (step.problem !== undefined) {
        this.#logger.info(`failed authentication: ${step.problem}`, { address, listener });
        this.#noteFailure({ reason: step.problem }, ErrorCode.SASL_AUTHENTICATION_FAILED);
      }
      return begun(tokenFrame(step.answer, 0, header));
    }
    const principal: Principal = { type: 'User', name: step.user };
    const previous = this.#session?.principal;
    if (previous !== undefined && previous.name !== principal.name) {
      const message = `Cannot change principals during re-authentication from ${previous.type}.${previous.name}: ${principal.type}.${principal.name}`;
      return this.#refuse({ kind: 'refused', reason: message, message, user: step.user }, header, mechanism);
    }
    const lifetimeMs = this.#lifetimeMs(step, mechanism);
    const endsAtMs = lifetimeMs === undefined ? undefined : this.#clock.elapsed() + lifetimeMs;
    this.#session = { mechanism, principal, endsAtMs };
    this.#state = { name: 'signed in' };
    this.#context.principal = principal;
    this.#context.isByToken = step.isByToken ?? false;
    this.#context.maxRequestBytes = Infinity;
    return begun(tokenFrame(step.answer, lifetimeMs ?? 0, header));
  }

  /** Undefined if the session does not end. */
  #lifetimeMs({ expiresAtMs }: SignedIn, mechanism: string): number | undefined {
    const maxSessionMs = this.#sasl.maxSessionMs(mechanism);
    const limits = [
      ...(maxSessionMs > 0 ? [maxSessionMs] : []),
      ...(expiresAtMs === undefined ? [] : [Math.max(expiresAtMs - this.#clock.now(), 0)]),
    ];
    return limits.length === 0 ? undefined : Math.min(...limits);
  }

  #refuse(step: SignInRefused, header: RequestFrameHeader | undefined, mechanism: string): BegunRequest {
    const during = this.#session === undefined ? 'authentication' : 're-authentication';
    const errorMessage =
      step.message ??
      `Authentication failed during ${during} due to invalid credentials with SASL mechanism ${mechanism}`;
    const answer =
      header === undefined
        ? []
        : encodeResponseFrame(SaslAuthenticate.response, header.apiVersion, header.correlationId, {
            errorCode: ErrorCode.SASL_AUTHENTICATION_FAILED,
            errorMessage,
            authBytes: Buffer.alloc(0),
          });
    return this.#endAfter(answer, step, ErrorCode.SASL_AUTHENTICATION_FAILED);
  }

  #noteFailure({ user, reason }: Pick<SignInRefused, 'user' | 'reason'>, errorCode: number): void {
    this.#context.refusal ??= { errorCode, rule: reason, user: user && printable(user) };
    const { clientAddress: address, listener } = this.#context;
    this.#audit?.failedSignIn({ user, address, listener, reason });
    this.#audit = undefined;
  }

  /** Sends the response after a delay, which slows down the guessing of passwords, and closes the connection. */
  #endAfter(answer: readonly Chunk[], refused: SignInRefused, errorCode: number): BegunRequest {
    this.#noteFailure(refused, errorCode);
    const reply = new Promise<readonly Chunk[]>((done) => {
      this.#clock.after(this.#sasl.failureDelayMs, () => {
        this.#context.closeReason = failedAuthentication(refused);
        done(answer);
      });
    });
    return { ready: undefined, reply, timing: undefined };
  }
}

const unexpected = ({ apiKey }: RequestFrameHeader): string =>
  `the client sent a request with api key ${apiKey} during authentication`;

function isSupported({ apiKey, apiVersion }: RequestFrameHeader): boolean {
  const [lowest, highest] = apis.get(apiKey)?.request.versions ?? [0, -1];
  return apiVersion >= lowest && apiVersion <= highest;
}

/** The log message of a failed authentication. */
export function failedAuthentication({ reason, user }: SignInRefused): string {
  const who = user === undefined ? '' : ` of ${principalText({ type: 'User', name: printable(user) })}`;
  return `failed authentication${who}: ${reason}`;
}

/** Shortens the name that an unauthenticated client sent, and replaces control characters, for the log. */
const printable = (name: string): string => name.slice(0, 100).replace(/[^\x20-\x7e\u00a0-\uffff]/g, '?');

const begun = (reply: readonly Chunk[]): BegunRequest => ({ ready: undefined, reply, timing: undefined });

function refusal(reason: string): BegunRequest {
  const reply = Promise.reject(new RefusedRequestError(reason));
  return { ready: undefined, reply, timing: undefined };
}

/** @param header undefined for a bare token, which has only its size before it */
function tokenFrame(
  authBytes: Buffer,
  sessionLifetimeMs: number,
  header: RequestFrameHeader | undefined,
): readonly Chunk[] {
  if (header === undefined) {
    const size = Buffer.alloc(4);
    size.writeInt32BE(authBytes.length);
    return [Buffer.concat([size, authBytes])];
  }
  return encodeResponseFrame(SaslAuthenticate.response, header.apiVersion, header.correlationId, {
    errorCode: ErrorCode.NONE,
    errorMessage: null,
    authBytes,
    sessionLifetimeMs,
  });
}
