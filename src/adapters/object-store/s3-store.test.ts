/** Servers that differ from S3. `compat-tests/durability/tiered` runs the store against a real one. */
import { once } from 'node:events';
import { createServer, type IncomingMessage, type RequestListener, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, expect, test } from '@jest/globals';
import { kindOf, valueOf } from '../../../test/support/store-checks.ts';
import { systemClock } from '../../base/index.ts';
import { listAll, withRetries, type ObjectStore } from './index.ts';
import { openS3Store } from './s3-store.ts';

let opened: { readonly server: Server; readonly store: ObjectStore } | undefined;
afterEach(() => {
  opened?.store.close();
  opened?.server.close();
});

function storeOn(respond: (request: IncomingMessage) => readonly [status: number, body: string]): Promise<ObjectStore> {
  return storeBehind((request, response) =>
    request.resume().on('end', () => {
      const [status, body] = respond(request);
      response.writeHead(status).end(body);
    }),
  );
}

async function storeBehind(
  listener: RequestListener,
  limits: { attemptTimeoutMs?: number } = {},
): Promise<ObjectStore> {
  const server = createServer(listener);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const credentials = { accessKeyId: 'made-up', secretAccessKey: 'made-up' };
  const location = { kind: 's3', bucket: 'b', prefix: '', region: 'us-east-1', endpoint, credentials } as const;
  opened = { server, store: await openS3Store({ ...location, ...limits }, systemClock) };
  return opened.store;
}

const error = (code: string): string => `<Error><Code>${code}</Code></Error>`;
const page = (key: string, more: string): string =>
  `<ListBucketResult>${more}<Contents><Key>${key}</Key><Size>1</Size></Contents></ListBucketResult>`;
const CONTINUED = '<IsTruncated>true</IsTruncated><NextContinuationToken>next</NextContinuationToken>';

test('a server that refuses conditions gets writes without them', async () => {
  const conditions: unknown[] = [];
  const store = await storeOn(({ headers, method }) => {
    if (method === 'GET') return [200, 'x'];
    conditions.push(headers['if-none-match']);
    return headers['if-none-match'] === undefined ? [200, ''] : [501, error('NotImplemented')];
  });
  for (const key of ['a', 'b']) valueOf(await store.put(key, Buffer.from('x'), 'absent'));
  expect(conditions).toEqual(['*', undefined, undefined]);
});

test.each([
  ['is truncated without a token', page('a', '<IsTruncated>true</IsTruncated>')],
  ['repeats its token', page('a', CONTINUED)],
  ['does not say whether it is truncated', page('a', '')],
  ['is the page of a proxy', '<html><body>Welcome</body></html>'],
  ['is empty', ''],
])('a listing that %s is an error', async (_, body) => {
  expect(kindOf(await listAll(await storeOn(() => [200, body]), ''))).toBe('unreachable');
});

test('with retries, a listing continues after SlowDown where it was', async () => {
  const store = await storeOn(({ url = '' }) => {
    if (url.includes('continuation-token')) return [503, error('SlowDown')];
    return [200, url.includes('start-after=a') ? page('b', '<IsTruncated>false</IsTruncated>') : page('a', CONTINUED)];
  });
  expect(valueOf(await listAll(withRetries(store, systemClock), '')).map(({ key }) => key)).toEqual(['a', 'b']);
});

test('with retries, a read outlasts SlowDown, and fails at once if access is denied', async () => {
  let refusals = 4;
  const store = withRetries(
    await storeOn(({ url = '' }) => {
      if (url.includes('secret')) return [403, error('AccessDenied')];
      return refusals-- > 0 ? [503, error('SlowDown')] : [200, 'x'];
    }),
    systemClock,
  );
  expect([String(valueOf(await store.get('a')).bytes), kindOf(await store.get('secret'))]).toEqual(['x', 'denied']);
});

test.each([`${error('InternalError')}\n`, '<html><body>Welcome</body></html>'])(
  'a write that stores nothing fails, although it gets status 200 with %j',
  async (body) => {
    const store = await storeOn(({ method }) => (method === 'PUT' ? [200, body] : [404, error('NoSuchKey')]));
    expect(kindOf(await store.put('a', Buffer.from('x')))).toBe('unreachable');
  },
);

test.each(['trickles', 'ends early'])('a download that %s continues with another request', async (fault) => {
  const object = Buffer.alloc(100_000, 'x');
  const store = await storeBehind(
    ({ headers }, response) => {
      const from = Number(/\d+/.exec(headers.range ?? '')?.[0]);
      response.writeHead(206, { 'content-range': `bytes ${from}-${object.length - 1}/${object.length}` });
      if (from > 0 || fault === 'ends early') return void response.end(from > 0 ? object.subarray(from) : 'x');
      const timer = setInterval(() => response.write('x'), 20);
      response.on('close', () => clearInterval(timer));
    },
    { attemptTimeoutMs: 2_000 },
  );
  const target = Buffer.alloc(object.length);
  valueOf(await store.read('a', 0, [target]));
  expect(target.equals(object)).toBe(true);
});
