import { createHash, createHmac, generateKeyPairSync, pbkdf2Sync, sign, type KeyObject } from 'node:crypto';
import { describe, expect, test } from '@jest/globals';
import { MemoryFileSystem, SeededRandom, silentLogger, SimulatedClock } from '../../../base/index.ts';
import { BrokerConfig, standaloneProperties } from '../../../config/index.ts';
import { readJaas, readSaslSettings, SecuritySettingsError, type SaslExchange, type SaslStep } from '../index.ts';
import type { ScramSecret } from './scram.ts';

const clock = new SimulatedClock();
const random = new SeededRandom(1);
const files = new MemoryFileSystem();
const nowS = clock.now() / 1000;

function credential(password: string): ScramSecret {
  const salt = random.bytes(16);
  const salted = pbkdf2Sync(password, salt, 4096, 32, 'sha256');
  const keyed = (text: string): Buffer => createHmac('sha256', salted).update(text).digest();
  const storedKey = createHash('sha256').update(keyed('Client Key')).digest();
  return { salt, storedKey, serverKey: keyed('Server Key'), iterations: 4096 };
}
const alice = credential('wonderland');
const token = { ...credential('the hmac'), owner: 'carol', expiresAtMs: 99 };

/** Starts an exchange with a mechanism. `own` has its configs without the listener's prefix. */
function exchange(
  mechanism: string,
  own: Readonly<Record<string, string>>,
  ofBroker: Record<string, string> = {},
): SaslExchange {
  const prefixed = Object.entries(own).map(([name, value]): [string, string] => [`listener.name.x.${name}`, value]);
  const given = new Map([
    ...standaloneProperties,
    ['sasl.enabled.mechanisms', mechanism],
    ...prefixed,
    ...Object.entries(ofBroker),
  ]);
  return readSaslSettings(BrokerConfig.from(given).config, 'X', {
    files,
    clock,
    random,
    logger: silentLogger,
    credentialsFor: () => ({
      ofUser: (user) => (user === 'alice,b=c' ? alice : undefined),
      ofToken: (id) => (id === 'token-1' ? token : undefined),
    }),
  }).begin(mechanism);
}

const textOf = (step: SaslStep): string => ('answer' in step ? step.answer.toString() : step.reason);

describe('SCRAM', () => {
  const begin = (ofBroker?: Record<string, string>): SaslExchange =>
    exchange(
      'SCRAM-SHA-256',
      {
        'scram-sha-256.sasl.jaas.config': 'org.apache.kafka.common.security.scram.ScramLoginModule required;',
      },
      ofBroker,
    );

  async function signIn(saslName: string, password: string, extensions = ''): Promise<SaslStep> {
    const server = begin();
    const bare = `n=${saslName},r=abc${extensions}`;
    const first = await server.next(Buffer.from(`n,,${bare}`));
    if (first.kind !== 'continue') return first;
    const challenge = first.answer.toString();
    const [, nonce, salt = '', iterations] = /^r=(.*),s=(.*),i=(.*)$/.exec(challenge) ?? [];
    const salted = pbkdf2Sync(password, Buffer.from(salt, 'base64'), Number(iterations), 32, 'sha256');
    const clientKey = createHmac('sha256', salted).update('Client Key').digest();
    const storedKey = createHash('sha256').update(clientKey).digest();
    const signature = createHmac('sha256', storedKey).update(`${bare},${challenge},c=biws,r=${nonce}`).digest();
    const proof = Buffer.from(clientKey.map((byte, i) => byte ^ (signature[i] ?? 0))).toString('base64');
    return server.next(Buffer.from(`c=biws,r=${nonce},p=${proof}`));
  }

  test('a user is authenticated only with the right password', async () => {
    expect(await signIn('alice=2Cb=3Dc', 'wonderland')).toMatchObject({ kind: 'signed in', user: 'alice,b=c' });
    expect(await signIn('alice=2Cb=3Dc', 'other')).toMatchObject({ kind: 'refused', user: 'alice,b=c' });
    expect(await signIn('bob', 'wonderland')).toMatchObject({ kind: 'refused', user: 'bob' });
  });

  test('a delegation token authenticates its owner', async () => {
    const expected = { kind: 'signed in', user: 'carol', isByToken: true, expiresAtMs: 99 };
    expect(await signIn('token-1', 'the hmac', ',tokenauth=true')).toMatchObject(expected);
    expect(await signIn('token-1', 'the hmac')).toMatchObject({ kind: 'refused' });
  });

  test.each(['', 'n,,n=a', 'y,,n=a,r=b', 'n,,n=a,r=b,', 'p=tls-unique,,n=a,r=b', `n,,n=${'a'.repeat(100)}`])(
    'the malformed message %j is refused',
    async (text) => {
      expect(await begin().next(Buffer.from(text))).toMatchObject({ kind: 'refused' });
    },
  );

  test('a repeated client nonce is refused, with the clients that send it', async () => {
    const server = begin();
    const first = await server.next(Buffer.from('n,,n=token-1,r=abc,tokenauth=true'));
    const nonce = first.kind === 'continue' ? /^r=(.*),s=/.exec(first.answer.toString())?.[1] : undefined;
    expect(await server.next(Buffer.from(`c=biws,r=abc${nonce},p=AAAA`))).toMatchObject({
      kind: 'refused',
      reason: expect.stringContaining('librdkafka before 2.6.1'),
    });
  });

  test('a broker that imitates Kafka 3 takes a repeated client nonce, but not that of another exchange', async () => {
    const finish = async (nonceOf: (given: string) => string): Promise<SaslStep> => {
      const server = begin({ 'ottla.as': '3.9' });
      const first = await server.next(Buffer.from('n,,n=token-1,r=abc,tokenauth=true'));
      const [, nonce = ''] = /^r=(.*),s=/.exec(first.kind === 'continue' ? first.answer.toString() : '') ?? [];
      return server.next(Buffer.from(`c=biws,r=${nonceOf(nonce)},p=AAAA`));
    };
    expect(await finish((nonce) => `abc${nonce}`)).toMatchObject({ reason: 'the password is wrong' });
    expect(await finish(() => 'abcabcdef')).toMatchObject({ reason: expect.stringContaining('wrong nonce') });
  });

  test('a proof without a challenge is refused', async () => {
    expect(await begin().next(Buffer.from('c=biws,r=abc,p=AAAA'))).toMatchObject({ kind: 'refused' });
  });
});

const part = (value: object): string => Buffer.from(JSON.stringify(value)).toString('base64url');
const bearer = (text: string): Buffer => Buffer.from(`n,,\x01auth=Bearer ${text}\x01trace=1\x01\x01`);

describe('OAUTHBEARER with signed tokens', () => {
  const { privateKey, publicKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const other = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  files.makeDirectory('/keys');
  const jwk = { ...publicKey.export({ format: 'jwk' }), kid: 'one' };
  files.replaceFile('/keys/jwks.json', JSON.stringify({ keys: [jwk] }));

  const claims = { sub: 'alice', iat: nowS, exp: nowS + 60, aud: ['kafka', 'x'], iss: 'https://issuer' };
  function jwt(changes: object = {}, header: object = {}, key: KeyObject = privateKey): string {
    const signed = `${part({ alg: 'ES256', kid: 'one', ...header })}.${part({ ...claims, ...changes })}`;
    return `${signed}.${sign('sha256', Buffer.from(signed), { key, dsaEncoding: 'ieee-p1363' }).toString('base64url')}`;
  }
  const begin = (): SaslExchange =>
    exchange('OAUTHBEARER', {
      'oauthbearer.sasl.jaas.config': 'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required;',
      'oauthbearer.sasl.server.callback.handler.class':
        'org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler',
      'oauthbearer.sasl.oauthbearer.jwks.endpoint.url': 'file:///keys/jwks.json',
      'sasl.oauthbearer.expected.audience': 'kafka',
      'sasl.oauthbearer.expected.issuer': 'https://issuer',
    });

  test('a valid token authenticates its user until it expires', async () => {
    const expected = { kind: 'signed in', user: 'alice', expiresAtMs: claims.exp * 1000 };
    expect(await begin().next(bearer(jwt()))).toMatchObject(expected);
    expect(await begin().next(bearer(jwt({ sub: ' alice ', scope: ['read', 'write'] })))).toMatchObject(expected);
  });

  test('an RSA key needs 2048 bits', async () => {
    const signedWith = async (modulusLength: number): Promise<string> => {
      const { privateKey: rsaKey, publicKey: rsaPublic } = generateKeyPairSync('rsa', { modulusLength });
      const rsaJwk = { ...rsaPublic.export({ format: 'jwk' }), kid: `rsa-${modulusLength}` };
      files.replaceFile('/keys/jwks.json', JSON.stringify({ keys: [jwk, rsaJwk] }));
      return (await begin().next(bearer(jwt({}, { alg: 'RS256', kid: rsaJwk.kid }, rsaKey)))).kind;
    };
    expect(await signedWith(1024)).toBe('continue');
    expect(await signedWith(2048)).toBe('signed in');
  });

  const hmacSigned = `${part({ alg: 'HS256', kid: 'one' })}.${part(claims)}`;
  const publicPem = publicKey.export({ format: 'pem', type: 'spki' });
  test.each([
    ['no signature', `${part({ alg: 'none' })}.${part(claims)}.`],
    ['no signature and a key id', `${part({ alg: 'none', kid: 'one' })}.${part(claims)}.`],
    ['an empty signature', jwt().replace(/[^.]*$/, '')],
    [
      'the public key as a shared secret',
      `${hmacSigned}.${createHmac('sha256', publicPem).update(hmacSigned).digest('base64url')}`,
    ],
    ['another key', jwt({}, {}, other.privateKey)],
    ['an unknown key id', jwt({}, { kid: 'two' })],
    ['an unknown critical header', jwt({}, { crit: ['exp'] })],
    ['changed claims', jwt().replace(/\.[^.]*\./, `.${part({ ...claims, sub: 'admin' })}.`)],
    ['another audience', jwt({ aud: 'other' })],
    ['another issuer', jwt({ iss: 'https://other' })],
    ['expiry in the past', jwt({ exp: nowS - 31 })],
    ['no expiry', jwt({ exp: undefined })],
    ['no issue time', jwt({ iat: undefined })],
    ['an issue time after its expiry', jwt({ iat: nowS + 61 })],
    ['an empty scope', jwt({ scope: '' })],
    ['a repeated scope', jwt({ scope: ['read', ' read'] })],
    ['no user', jwt({ sub: undefined })],
    ['a start in the future', jwt({ nbf: nowS + 31 })],
    ['a malformed text', 'abc'],
  ])('a token with %s gets an error, and after the acknowledgement a refusal', async (_, text) => {
    const server = begin();
    const first = await server.next(bearer(text));
    expect([first.kind, textOf(first)]).toEqual(['continue', '{"status":"invalid_token"}']);
    expect(await server.next(Buffer.from([1]))).toMatchObject({
      kind: 'refused',
      message: '{"status":"invalid_token"}',
    });
  });
});

test('OAUTHBEARER without a callback handler accepts only unsecured tokens', async () => {
  const begin = (): SaslExchange =>
    exchange('OAUTHBEARER', {
      'oauthbearer.sasl.jaas.config': 'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required;',
    });
  const claims = { sub: 'dev', exp: nowS + 60 };
  const unsecured = `${part({ alg: 'none' })}.${part(claims)}.`;
  expect(await begin().next(bearer(unsecured))).toMatchObject({ kind: 'signed in', user: 'dev' });
  expect(await begin().next(bearer(`${unsecured}AAAA`))).toMatchObject({ kind: 'continue' });
  expect(await begin().next(bearer(`${part({ alg: 'none' })}.${part({ ...claims, exp: nowS })}.`))).toMatchObject({
    kind: 'continue',
  });
});

test('unsecured tokens need the required scopes', async () => {
  const module = 'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule';
  const answerTo = async (scope: unknown): Promise<string> => {
    const server = exchange('OAUTHBEARER', {
      'oauthbearer.sasl.jaas.config': `${module} required unsecuredValidatorRequiredScope="read write";`,
    });
    const token = `${part({ alg: 'none' })}.${part({ sub: 'dev', exp: nowS + 60, scope })}.`;
    return textOf(await server.next(bearer(token)));
  };
  expect(await answerTo(['write', 'read'])).toBe('');
  const refusal = '{"status":"insufficient_scope", "scope":"[read, write]"}';
  for (const scope of [['read'], 'read write', undefined]) expect(await answerTo(scope)).toBe(refusal);
});

test('escapes in a JAAS text stand for the same characters as in a Java client', () => {
  expect(readJaas(String.raw`a.B required x="\a\b\f\n\r\t\v \101\477 \\\"\q";`)).toMatchObject({
    options: new Map([['x', '\x07\b\f\n\r\t\v A\'7 \\"q']]),
  });
});

test.each([
  ['', /does not begin with the name/],
  ['a.B', /a flag such as/],
  ['a.B required x=1', /does not end with a semicolon/],
  ['a.B required x;', /option 1 is not of the form/],
  ['a.B required; c.D required;', /more than one login module/],
  ['a.B required x="secret;', /a quotation mark is missing/],
  ['a.B required x="secret";', /only org.apache.kafka.common.security.plain.PlainLoginModule is supported/],
])('the JAAS text %j is refused without showing its secrets', (text, why) => {
  const read = (): unknown => exchange('PLAIN', { 'plain.sasl.jaas.config': text });
  expect(read).toThrow(SecuritySettingsError);
  expect(read).toThrow(why);
  expect(read).not.toThrow(/secret/);
});

describe('AWS_MSK_IAM', () => {
  const jaas = 'software.amazon.msk.auth.iam.IAMLoginModule required user_AKIAMADEUP="made up";';
  const hmac = (key: Buffer | string, text: string): Buffer => createHmac('sha256', key).update(text).digest();
  const sha256 = (text: string): string => createHash('sha256').update(text).digest('hex');

  /** Creates a presigned URL like Amazon's libraries. */
  function signedUrl(secret: string, changes: Readonly<Record<string, string>> = {}): URL {
    const date = new Date(clock.now()).toISOString().replace(/[-:]|\.\d+/g, '');
    const scope = `${date.slice(0, 8)}/eu-west-1/kafka-cluster/aws4_request`;
    const url = new URL('https://kafka.eu-west-1.amazonaws.com/');
    const parameters = {
      Action: 'kafka-cluster:Connect',
      'X-Amz-Algorithm': 'AWS4-HMAC-SHA256',
      'X-Amz-Credential': `AKIAMADEUP/${scope}`,
      'X-Amz-Date': date,
      'X-Amz-Expires': '900',
      'X-Amz-SignedHeaders': 'host',
      ...changes,
    };
    for (const [name, value] of Object.entries(parameters)) url.searchParams.set(name, value);
    const request = `GET\n/\n${url.search.slice(1)}\nhost:${url.host}\n\nhost\n${sha256('')}`;
    const key = scope.split('/').reduce<Buffer | string>(hmac, `AWS4${secret}`);
    const signature = hmac(key, `AWS4-HMAC-SHA256\n${date}\n${scope}\n${sha256(request)}`).toString('hex');
    url.searchParams.set('X-Amz-Signature', signature);
    return url;
  }
  const viaJson = (url: URL, more: object = {}) => {
    const fields = [...url.searchParams].map(([name, value]) => [name.toLowerCase(), value]);
    const message = {
      version: '2020_10_22',
      host: url.host,
      'user-agent': 'test',
      ...(Object.fromEntries(fields) as Record<string, string>),
      ...more,
    };
    return exchange('AWS_MSK_IAM', { 'aws_msk_iam.sasl.jaas.config': jaas }).next(Buffer.from(JSON.stringify(message)));
  };
  const viaBearer = (url: URL) =>
    exchange('OAUTHBEARER', { 'oauthbearer.sasl.jaas.config': jaas }).next(
      bearer(Buffer.from(`${url.href}&User-Agent=test`).toString('base64url')),
    );

  test.each([{ host: { toString: 1 } }, { 'x-more': '\ud800' }, { '\ud800': 'more' }])(
    'a message with %j is refused',
    async (more) => {
      expect(await viaJson(signedUrl('made up'), more)).toMatchObject({ kind: 'refused' });
    },
  );

  test.each([
    ['as JSON', (url: URL) => viaJson(url), 'refused'],
    ['over OAUTHBEARER', viaBearer, 'continue'],
  ])('a signature %s is verified with the access keys of the config', async (_, send, otherwise) => {
    expect(await send(signedUrl('made up'))).toMatchObject({ kind: 'signed in', user: 'AKIAMADEUP' });
    const unknown = {
      'X-Amz-Credential': signedUrl('').searchParams.get('X-Amz-Credential')?.replace('AKIA', 'B') ?? '',
    };
    const old = { 'X-Amz-Date': '20200101T000000Z' };
    const others = [signedUrl('other'), signedUrl('', unknown), signedUrl('made up', old)];
    for (const each of others) expect(await send(each)).toMatchObject({ kind: otherwise });
  });
});
