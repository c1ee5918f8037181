/** The HTTP control API of a test broker. Its listener refuses the requests of web pages. */
import { createHash, timingSafeEqual } from 'node:crypto';
import { unescape } from 'node:querystring';
import { Hono } from 'hono';
import { isLoopback, parseAddress, silentLogger, systemClock, type Logger } from '../../base/index.ts';
import { readBody } from '../../adapters/http/index.ts';
import { MAX_JSON_BYTES, readJson } from '../../input/index.ts';
import { operations, overviewOf } from './control-operations.ts';
import { failure, failureOf } from './failures.ts';
import { openApi } from './open-api.ts';
import { Brokers, FaultIds, Ids, MAIN_BROKER, type Subject } from './ids.ts';
import { jsonResponse } from './json-response.ts';
import type { KnownObjects, Operation } from './operation.ts';
import { readParameters, type ReadParameters } from './parameters.ts';

const isLocalHost = (header: string): boolean => isLoopback(parseAddress(header, 0)?.host ?? '');

export interface ControlAppOptions {
  /** Every request must have it as its bearer token. Without a token, the API is for this machine only. */
  readonly token?: string | undefined;
  readonly logger?: Logger;
  /** Gets the forks, so that the caller can stop them. */
  readonly brokers?: Brokers;
  /** The warnings about the test that no response has carried yet. */
  readonly pendingWarnings?: Set<string>;
  /** Gets the name of a test, which the packages send percent-encoded in the header `ottla-test`. Empty if it is not known. */
  readonly onTest?: (name: string) => void;
  /** The ids of snapshots are above this number. */
  readonly snapshotIdBase?: number;
  /** Whether the records of the main broker are a developer's. Those of a fork are copies. */
  readonly isKept?: boolean;
  readonly clients?: KnownObjects['clients'];
}

const KEPT =
  'could delete the records that `ottla start --compose` keeps. For a cluster of their own, run `ottla stop`, and then ' +
  'the tests with `ottla run --compose`';

export function controlApp(broker: Subject, options: ControlAppOptions = {}): Hono {
  const { token, logger = silentLogger, pendingWarnings = new Set<string>(), brokers = new Brokers(broker) } = options;
  const known: KnownObjects = {
    brokers,
    clients: options.clients ?? (() => []),
    snapshots: new Ids('snapshot', options.snapshotIdBase),
    faults: new FaultIds(),
    waits: new Ids('wait'),
  };
  const app = new Hono();
  app.use(async ({ req }, next) => refusalOf(req.raw, token) ?? next());
  app.use(async ({ req }, next) => {
    const test = req.header('ottla-test');
    if (test !== undefined) options.onTest?.(unescape(test));
    await next();
  });
  app.get('/', ({ json, req }) =>
    json(overviewOf(known.brokers.find(req.query('broker') ?? MAIN_BROKER), pendingWarnings.size > 0)),
  );
  app.get('/openapi.json', ({ json }) => json(openApi({ hasToken: token !== undefined })));
  // One route, because each test starts a broker, and the router would take milliseconds to compile one for each operation.
  app.post('*', async (context) => {
    const name = context.req.path.slice(1);
    const operation = Object.hasOwn(operations, name) ? operations[name] : undefined;
    if (operation === undefined) return context.notFound();
    const read = await readRequest(context.req.raw, name, operation);
    if (!('parameters' in read)) return read;
    const { broker: id = MAIN_BROKER, ...parameters } = read.parameters as { readonly broker?: string | number };
    if (options.isKept === true && operation.canDeleteRecords === true && String(id) === MAIN_BROKER)
      return failure('failed', `${name} is refused, because it ${KEPT}`);
    for (const warning of read.warnings) logger.warn(`the control API: ${warning}`);
    const warned = (): object => {
      const warnings = [...new Set([...read.warnings, ...pendingWarnings])];
      pendingWarnings.clear();
      return warnings.length > 0 ? { warnings } : {};
    };
    try {
      const result = (await operation.run(known.brokers.find(String(id)), parameters, known)) as object | undefined;
      return await jsonResponse({ ...result, ...warned() }, systemClock);
    } catch (error) {
      return failureOf(error as Error, warned());
    }
  });
  app.notFound(() => failure('notFound', 'see /openapi.json'));
  app.onError((error) => failureOf(error));
  return app;
}

const digestOf = (text: string): Buffer => createHash('sha256').update(text).digest();

function refusalOf({ headers, method }: Request, token: string | undefined): Response | undefined {
  if (token === undefined && !isLocalHost(headers.get('host') ?? ''))
    return failure('forbidden', 'the host must be localhost, unless the API has a token (--control-token)');
  const given = /^bearer +(\S+)$/i.exec(headers.get('authorization') ?? '')?.[1];
  if (token !== undefined && (given === undefined || !timingSafeEqual(digestOf(given), digestOf(token))))
    return failure('unauthorized', 'send the token of --control-token in the header Authorization: Bearer TOKEN');
  const type = headers.get('content-type')?.split(';')[0]?.trim().toLowerCase();
  if (method !== 'GET' && type !== 'application/json')
    return failure('contentType', 'the content type must be application/json');
  return undefined;
}

async function readRequest(request: Request, name: string, operation: Operation): Promise<ReadParameters | Response> {
  const bytes = await readBody(request, MAX_JSON_BYTES);
  if (bytes === undefined) return failure('tooLarge', `the body has more than ${MAX_JSON_BYTES} bytes`);
  try {
    const body = bytes.length === 0 ? {} : readJson('the body', bytes);
    return readParameters(name, operation, body, new URL(request.url).searchParams);
  } catch (error) {
    return failure('invalid', (error as Error).message);
  }
}
