/** The HTTP control API of a test broker. */
import { Hono } from 'hono';
import type { TestBroker } from '../api/index.ts';
import { ANY, checkSpelling } from '../input/checks.ts';
import {
  find,
  operations,
  UnknownIdError,
  type Body,
  type KnownObjects,
  type Operation,
} from './control-operations.ts';

const LOCAL_HOST = /^(localhost|127\.0\.0\.1|\[::1\])(:\d+)?$/i;

export function controlApp(broker: TestBroker): Hono {
  const known: KnownObjects = { brokers: new Map([['0', broker]]), snapshots: new Map(), faults: new Map() };
  const app = new Hono();
  app.use(async (context, next) => {
    const refusal = refusalOf((name) => context.req.header(name), context.req.method);
    if (refusal !== undefined) return context.json({ error: refusal.error }, refusal.status);
    return next();
  });
  app.get('/', ({ json }) => {
    const { bootstrapServers, clusterId, missing } = broker;
    return json({ bootstrapServers, clusterId, missing });
  });
  app.get('/openapi.json', ({ json }) => json(openApi()));
  for (const [name, operation] of Object.entries(operations)) {
    app.post(`/${name}`, async (context) => {
      const body = readBody(await context.req.text(), name, operation);
      const target = find(known.brokers, 'broker', context.req.query('broker') ?? '0');
      const result: unknown = await operation.run(target, body, known);
      return context.json(result ?? {});
    });
  }
  app.notFound((context) => context.json({ error: 'see /openapi.json' }, 404));
  app.onError((error, context) => context.json({ error: error.message }, error instanceof UnknownIdError ? 404 : 400));
  return app;
}

interface Refusal {
  readonly status: 403 | 415;
  readonly error: string;
}

/** Rejects requests that a web page could send: from other sites, by forms, or to a host name that resolves to this machine. */
function refusalOf(header: (name: string) => string | undefined, method: string): Refusal | undefined {
  if (!LOCAL_HOST.test(header('host') ?? '')) return { status: 403, error: 'the host must be localhost' };
  const site = header('sec-fetch-site');
  if (header('origin') !== undefined || (site !== undefined && site !== 'none'))
    return { status: 403, error: 'web pages may not use this API' };
  const type = header('content-type')?.split(';')[0]?.trim().toLowerCase();
  if (method !== 'GET' && type !== 'application/json')
    return { status: 415, error: 'the content type must be application/json' };
  return undefined;
}

/** Parses and checks a request body. Throws an error with the reason. */
function readBody(text: string, name: string, { needs = {}, takes = {} }: Operation): Body {
  let body: unknown;
  try {
    body = text === '' ? {} : JSON.parse(text);
  } catch {
    throw new Error('the body is not JSON');
  }
  checkSpelling(name, body, { ...needs, ...takes });
  const missing = Object.keys(needs).find((each) => !Object.hasOwn(body as object, each));
  if (missing !== undefined) throw new Error(`${missing} is missing`);
  return body as Body;
}

function openApi(): object {
  const answers = {
    200: { description: 'Done', content: { 'application/json': { schema: { type: 'object' } } } },
    400: { description: 'The request failed; `error` contains the reason' },
    404: { description: 'An id is unknown' },
  };
  const broker = { name: 'broker', in: 'query', schema: { type: 'string' }, description: 'The id of a fork' };
  const paths = Object.entries(operations).map(([name, { does, needs = {}, takes = {} }]) => {
    const properties = Object.entries({ ...needs, ...takes }).map(
      ([key, types]) => [key, types === ANY ? {} : { type: types.length === 1 ? types[0] : types }] as const,
    );
    const required = Object.keys(needs);
    const schema = {
      type: 'object',
      properties: Object.fromEntries(properties),
      ...(required.length > 0 && { required }),
    };
    const requestBody = { required: required.length > 0, content: { 'application/json': { schema } } };
    const post = { operationId: name.replace(/\W+(\w)/, (_, letter: string) => letter.toUpperCase()), summary: does };
    return [`/${name}`, { post: { ...post, parameters: [broker], requestBody, responses: answers } }];
  });
  return {
    openapi: '3.1.0',
    info: { title: 'Control API of Ottla', version: '1' },
    paths: Object.fromEntries(paths) as object,
  };
}
