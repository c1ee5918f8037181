import type { Address, Connect, Link, LinkEvents } from '../../../adapters/network/index.ts';
import {
  decodeMessage,
  encodeRequestFrame,
  ErrorCode,
  readResponseHeader,
  type Infer,
  type Input,
  type Message,
  type MessagePair,
} from '../../../wire/index.ts';
import { SaslAuthenticate, SaslHandshake } from '../../../wire/messages/index.ts';
import { SignInError, type Login, type LoginExchange } from './login.ts';

/** Limit of a response during authentication. */
const MAX_ANSWER_BYTES = 1024 * 1024;
/** Version of SaslHandshake and SaslAuthenticate, which every broker since Apache Kafka 2.2 supports. */
const VERSION = 1;

/** For a silent broker: not every caller has a limit of its own. */
const TIMEOUT_MS = 30_000;

/** Opens a connection and authenticates by SASL before the caller can use it. */
export async function signIn(connect: Connect, login: Login, to: Address, events: LinkEvents): Promise<Link> {
  const begun = await login.begin(to.host);
  const answers = new Answers();
  let isOpen = false;
  const link = await connect(to, {
    signal: events.signal,
    data(bytes) {
      if (isOpen) return events.data(bytes);
      events.progressed?.();
      answers.received(bytes);
    },
    closed: (error) => (isOpen ? events.closed(error) : answers.closed(error)),
  });
  events.progressed?.();
  const deadline = AbortSignal.timeout(TIMEOUT_MS);
  deadline.onabort = () => answers.closed(new Error(`the authentication took more than ${TIMEOUT_MS} ms`));
  try {
    const sessionMs = await exchange(link, login.mechanism, begun, answers);
    isOpen = true;
    const lifetimeMs = sessionMs > 0 ? sessionMs : undefined;
    return { write: (bytes) => link.write(bytes), close: () => link.close(), lifetimeMs };
  } catch (error) {
    link.close();
    throw error;
  } finally {
    deadline.onabort = null;
  }
}

/** Resolves to the lifetime of the session, ms; 0 for no limit. */
async function exchange(
  link: Link,
  mechanism: string,
  { first, next }: LoginExchange,
  answers: Answers,
): Promise<number> {
  const send = async <Q extends Message, P extends Message>(
    { request, response }: MessagePair<Q, P>,
    body: Input<Q>,
  ): Promise<Infer<P>> => {
    const header = { correlationId: 0, clientId: 'ottla' };
    link.write(Buffer.concat(encodeRequestFrame(request, VERSION, header, body)));
    const frame = await answers.next();
    return decodeMessage(response, VERSION, frame.subarray(readResponseHeader(frame, response, VERSION).bodyAt));
  };
  const { errorCode, mechanisms } = await send(SaslHandshake, { mechanism });
  if (errorCode === ErrorCode.ILLEGAL_SASL_STATE)
    throw new SignInError('the listener has no SASL: check security.protocol');
  if (errorCode !== 0)
    throw new SignInError(`the listener does not offer ${mechanism}, but ${mechanisms.join(', ')}`, errorCode);
  let sessionMs = 0;
  for (let token: Buffer | undefined = first; token !== undefined;) {
    const answer: Infer<typeof SaslAuthenticate.response> = await send(SaslAuthenticate, { authBytes: token });
    if (answer.errorCode !== 0) throw new SignInError(answer.errorMessage || 'Authentication failed', answer.errorCode);
    token = await next(answer.authBytes);
    sessionMs = answer.sessionLifetimeMs;
  }
  return sessionMs;
}

/** Splits received bytes into responses, for a connection that sends one request after the other. */
class Answers {
  #received = Buffer.alloc(0);
  #end: Error | undefined;
  #waiting: { readonly done: (frame: Buffer) => void; readonly failed: (error: Error) => void } | undefined;

  received(bytes: Buffer): void {
    this.#received = Buffer.concat([this.#received, bytes]);
    this.#deliver();
  }

  closed(error = new Error('the broker closed the connection during the authentication')): void {
    this.#end = error;
    this.#deliver();
  }

  next(): Promise<Buffer> {
    return new Promise((done, failed) => {
      this.#waiting = { done, failed };
      this.#deliver();
    });
  }

  #deliver(): void {
    const waiting = this.#waiting;
    if (waiting === undefined) return;
    const size = this.#received.length < 4 ? undefined : this.#received.readInt32BE(0);
    if (size !== undefined && (size < 0 || size > MAX_ANSWER_BYTES))
      this.#end ??= new Error('the answer is not in the Kafka protocol: check the port and security.protocol');
    else if (size !== undefined && this.#received.length >= 4 + size) {
      this.#waiting = undefined;
      const frame = this.#received.subarray(4, 4 + size);
      this.#received = this.#received.subarray(4 + size);
      return waiting.done(frame);
    }
    if (this.#end !== undefined) waiting.failed(this.#end);
  }
}
