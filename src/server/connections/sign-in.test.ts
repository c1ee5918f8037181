import { describe, expect, test } from '@jest/globals';
import { SimulatedClock, silentLogger } from '../../base/index.ts';
import type { SaslExchange } from '../../security/authentication/index.ts';
import {
  decodeMessage,
  encodeRequestFrame,
  readResponseHeader,
  type Chunk,
  type Infer,
  type Input,
  type Message,
  type MessagePair,
} from '../../wire/index.ts';
import { ApiVersions, Metadata, SaslAuthenticate, SaslHandshake } from '../../wire/messages/index.ts';
import { ConnectionContext } from './connection-context.ts';
import { SignIn } from './sign-in.ts';

const SIZE_BYTES = 4;
const PASSED_ON = Buffer.from('passed on');

/** Authenticates the user whose name is the token. Refuses `mallory`, and throws for `broken`. */
const exchange: SaslExchange = {
  next: (token) => {
    const user = token.toString();
    if (user === 'broken') throw new Error('out of order');
    if (user === 'mallory') return { kind: 'refused', reason: 'the password is wrong', user };
    return { kind: 'signed in', answer: Buffer.from('welcome'), user };
  },
};

/** A connection on a listener with the mechanisms A and B, whose sessions last for `sessionMs`. */
function connection({ sessionMs = 0 } = {}) {
  const clock = new SimulatedClock();
  const context = new ConnectionContext({ id: 1, listener: 'SASL_PLAINTEXT', clientAddress: '127.0.0.1' });
  const signIn = new SignIn(context, {
    logger: silentLogger,
    clock,
    requests: {
      isCrowded: false,
      isPipelined: () => true,
      intercept: (frame, _, answer) => answer(frame),
      outstanding: () => () => undefined,
      begin: () => ({ ready: undefined, reply: [PASSED_ON], timing: undefined }),
    },
    sasl: {
      mechanisms: ['A', 'B'],
      begin: () => exchange,
      maxSessionMs: () => sessionMs,
      maxRequestBytes: 1000,
      failureDelayMs: 100,
    },
  });
  const sendFrame = async (frame: Buffer): Promise<Buffer | 'closed'> => {
    const { reply } = signIn.begin(frame, context, 0);
    clock.advance(100);
    return Promise.resolve(reply).then(
      (chunks: readonly Chunk[]) => Buffer.concat(chunks as Buffer[]),
      () => 'closed' as const,
    );
  };
  const send = async <Q extends Message, P extends Message>(
    { request, response }: MessagePair<Q, P>,
    version: number,
    body: Input<Q>,
  ): Promise<Infer<P> | 'passed on' | 'closed'> => {
    const header = { correlationId: 7, clientId: null };
    const frame = Buffer.concat(encodeRequestFrame(request, version, header, body));
    const answer = await sendFrame(frame.subarray(SIZE_BYTES));
    if (answer === 'closed') return answer;
    if (answer.equals(PASSED_ON)) return 'passed on';
    const content = answer.subarray(SIZE_BYTES);
    return decodeMessage(response, version, content, readResponseHeader(content, response, version).bodyAt);
  };
  return {
    clock,
    context,
    sendFrame,
    use: () => send(Metadata, 12, { topics: null }),
    versions: () => send(ApiVersions, 3, { clientSoftwareName: 'a', clientSoftwareVersion: '1' }),
    handshake: (mechanism = 'A', version = 1) => send(SaslHandshake, version, { mechanism }),
    authenticate: (user: string) => send(SaslAuthenticate, 2, { authBytes: Buffer.from(user) }),
  };
}

describe('before authentication, a client', () => {
  test('can send ApiVersions once, and no other request', async () => {
    const { versions, context } = connection();
    expect(await versions()).toBe('passed on');
    expect(await versions()).toBe('closed');
    expect(await connection().use()).toBe('closed');
    expect(context.principal.name).toBe('ANONYMOUS');
  });

  test('may send small requests only', async () => {
    const { context, handshake, authenticate } = connection();
    expect(context.maxRequestBytes).toBe(1000);
    await handshake();
    await authenticate('alice');
    expect(context.maxRequestBytes).toBe(Infinity);
  });

  test('gets the list of mechanisms if it requests an unknown one, and is disconnected', async () => {
    const { context, handshake } = connection();
    expect(await handshake('C')).toEqual({ errorCode: 33, mechanisms: ['A', 'B'] });
    expect(context.closeReason).toMatch(/requested the SASL mechanism C/);
  });

  test('gets ILLEGAL_SASL_STATE for another request between the handshake and its token, and is disconnected', async () => {
    const { context, handshake, versions, use } = connection();
    await handshake();
    expect(await versions()).toMatchObject({ errorCode: 34, apiKeys: [] });
    expect(context.closeReason).toMatch(/api key 18 during authentication/);
    expect(await use()).toMatchObject({ brokers: [], topics: [] });
  });
});

test('a client with a wrong password gets a general error message, and is disconnected', async () => {
  const { context, handshake, authenticate } = connection();
  await handshake();
  expect(await authenticate('mallory')).toMatchObject({
    errorCode: 58,
    errorMessage: 'Authentication failed during authentication due to invalid credentials with SASL mechanism A',
  });
  expect(context.closeReason).toBe('failed authentication of User:mallory: the password is wrong');
});

test('after SaslHandshake v0, tokens have no header', async () => {
  const { context, handshake, sendFrame, use } = connection();
  await handshake('A', 0);
  expect(await sendFrame(Buffer.from('alice'))).toEqual(Buffer.from('\0\0\0\x07welcome'));
  expect(context.principal).toEqual({ type: 'User', name: 'alice' });
  expect(await use()).toBe('passed on');

  const other = connection();
  await other.handshake('A', 0);
  expect(await other.sendFrame(Buffer.from('mallory'))).toEqual(Buffer.alloc(0));
  expect(other.context.closeReason).toMatch(/mallory/);
});

test('an error during the authentication closes the connection', async () => {
  const { handshake, authenticate } = connection();
  await handshake();
  expect(await authenticate('broken')).toBe('closed');
});

describe('a session', () => {
  async function signedIn(sessionMs: number) {
    const all = connection({ sessionMs });
    await all.handshake();
    expect(await all.authenticate('alice')).toMatchObject({ errorCode: 0, sessionLifetimeMs: sessionMs });
    return all;
  }

  test('without a limited lifetime cannot be renewed', async () => {
    const { handshake, clock, use } = await signedIn(0);
    clock.advance(1_000_000);
    expect([await use(), await handshake()]).toEqual(['passed on', 'passed on']);
  });

  test('ends, unless the client authenticates again', async () => {
    const { handshake, authenticate, clock, use } = await signedIn(10_000);
    clock.advance(8_000);
    await handshake();
    await authenticate('alice');
    clock.advance(8_000);
    expect(await use()).toBe('passed on');
    clock.advance(2_000);
    expect(await use()).toBe('closed');
  });

  test('is renewed at most once a second', async () => {
    const { handshake, authenticate } = await signedIn(10_000);
    await handshake();
    await authenticate('alice');
    expect(await handshake()).toBe('passed on');
  });

  test('cannot change to another user', async () => {
    const { context, handshake, authenticate } = await signedIn(10_000);
    await handshake();
    expect(await authenticate('bob')).toMatchObject({
      errorCode: 58,
      errorMessage: 'Cannot change principals during re-authentication from User.alice: User.bob',
    });
    expect([context.principal.name, context.closeReason]).toEqual(['alice', expect.stringMatching(/bob/)]);
  });

  test.each(['authenticate', 'versions', 'use'] as const)(
    'closes without an answer to "%s" after a handshake with another mechanism',
    async (next) => {
      const all = await signedIn(10_000);
      expect(await all.handshake('B')).toMatchObject({ errorCode: 0 });
      expect(await all[next]('alice')).toBe('closed');
    },
  );
});
