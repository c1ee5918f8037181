/** The REST API of Confluent's Schema Registry. */
import { Hono, type Context, type Next } from 'hono';
import type { AuditLog, Clock, Logger } from '../../../base/index.ts';
import type { SendHttpRequest } from '../../../adapters/http/index.ts';
import type { Elections } from '../election/index.ts';
import type { SchemaRegistry } from '../registry.ts';
import { asRegistryError } from '../registry-error.ts';
import type { RunTask } from '../schema-process/index.ts';
import { subjectInContextOf } from '../subject.ts';
import { associationRoutes, guardAssociations } from './associations.ts';
import { auditWrites } from './audit.ts';
import { bodyOf, checkHeaders, failure, prepareBody, reply } from './exchange.ts';
import { forwardWrites, isWrite } from './forwarding.ts';
import { configUpdate, schemaRequest } from './json-body.ts';
import { contextOf, page, subjectOf, TARGET } from './parameters.ts';
import { Rights, type IsAuthorized } from './rights.ts';
import { RELEASE } from './schema-body.ts';
import { schemaRoutes } from './schemas.ts';
import { settingRoutes } from './settings.ts';
import { subjectRoutes } from './subjects.ts';

/** The release of Confluent's registry whose API is implemented. */
const API_VERSION = '8.3.0';
/** Importing a higher id needs Write on `_schemas`, because it could exhaust the ids of the whole context. */
const MAX_UNPRIVILEGED_ID = 2 ** 30;

export interface RegistryAppOptions {
  readonly clusterId: string;
  /** See `RegistrySettings`. */
  readonly release?: number | undefined;
  readonly elections: Pick<Elections, 'leader'>;
  /** The name of the group in which registries elect their leader. */
  readonly groupId: string;
  readonly httpRequest: SendHttpRequest;
  readonly isAuthorized: IsAuthorized | undefined;
  readonly runTask: RunTask;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly audit: AuditLog;
}

export function registryApp(
  registry: SchemaRegistry,
  {
    clusterId,
    release,
    elections,
    groupId,
    httpRequest,
    isAuthorized,
    runTask,
    clock,
    logger,
    audit,
  }: RegistryAppOptions,
): Hono {
  const api = new Hono();
  const rights = new Rights(isAuthorized);
  for (const path of ['/subjects/:subject/*', '/compatibility/subjects/:subject/*', '/associations/subjects/:subject'])
    api.use(path, async (context: Context, next: Next) => {
      context.set(TARGET, await registry.target(subjectOf(context)));
      return next();
    });
  guard(api, rights);
  guardAssociations(api, registry, rights);
  api.use(forwardWrites(elections, httpRequest));
  schemaRoutes(api, registry, rights, clock);
  subjectRoutes(api, registry, rights, clock);
  settingRoutes(api, registry);
  api.get('/contexts', async (context) => {
    const { contexts } = await registry.state();
    const prefix = context.req.query('contextPrefix') ?? '';
    return reply(
      context,
      page(
        context,
        contexts.filter((each) => each.startsWith(prefix)),
      ),
    );
  });
  api.delete('/contexts/:context', async (context) => {
    await registry.deleteContext(contextOf(context.req.param('context')));
    return context.body(null, 204);
  });
  api.get('/v1/metadata/id', (context) => {
    const clusters = { 'kafka-cluster': clusterId, 'schema-registry-cluster': groupId };
    return reply(context, { scope: { path: [], clusters } });
  });
  api.get('/v1/metadata/version', (context) => reply(context, { version: API_VERSION, commitId: '' }));
  api.get('/v1/metadata/deployment', (context) => reply(context, { attributes: [] }));
  associationRoutes(api, registry, rights);

  const app = new Hono({ strict: false });
  app.use(auditWrites(audit));
  app.use((context, next) => {
    (context as Context).set(RELEASE, release);
    checkHeaders(context);
    prepareBody(context, runTask);
    return next();
  });
  // Clients request this path only to check that the registry is available.
  app.on(['GET', 'POST'], '/', (context) => reply(context, {}));
  app.route('/contexts/:in', api);
  app.route('/', api);
  app.notFound((context) => {
    const code = isKnownPath(app, context) ? 405 : 404;
    return failure(context, code, code === 405 ? 'HTTP 405 Method Not Allowed' : 'HTTP 404 Not Found');
  });
  app.onError((error, context) => {
    const refusal = asRegistryError(error);
    // Before release 8, the error code for an incompatible schema is the HTTP status.
    if (refusal?.code === 40901 && (release ?? Infinity) < 8) return failure(context, 409, refusal.message);
    if (refusal !== undefined) return failure(context, refusal.code, refusal.message);
    logger.error('a request to the schema registry failed', { path: context.req.path, error });
    return failure(context, 500, 'Internal Server Error');
  });
  return app;
}

/**
 * Checks the rights of the client before a request is forwarded. Reading global settings requires no right. A reference or alias
 * requires the right to read the subject that it names.
 */
function guard(api: Hono, rights: Rights): void {
  if (rights.areUnlimited) return;
  for (const path of [
    '/subjects/:subject/*',
    '/compatibility/subjects/:subject/*',
    '/config/:subject',
    '/mode/:subject',
  ])
    api.use(path, async (context: Context, next: Next) => {
      const subject = subjectOf(context);
      rights.demand(context, isWrite(context.req) ? 'Write' : 'Describe', subject);
      const schema = context.req.method === 'POST' ? schemaRequest(await bodyOf(context)) : undefined;
      if (isWrite(context.req) && (schema?.id ?? 0) > MAX_UNPRIVILEGED_ID) rights.demand(context, 'Write', null);
      const others =
        schema !== undefined
          ? schema.references.map((reference) => reference.subject)
          : context.req.method === 'PUT' && path === '/config/:subject'
            ? [configUpdate(await bodyOf(context)).alias ?? '']
            : [];
      for (const other of others)
        if (other !== '') rights.demand(context, 'Describe', subjectInContextOf(subject, other));
      return next();
    });
  for (const path of ['/config', '/mode', '/contexts/:context'])
    api.use(path, (context: Context, next: Next) => {
      if (isWrite(context.req)) rights.demand(context, 'Write', null);
      return next();
    });
}

/** Whether another method of the path has a route. */
function isKnownPath(app: Hono, context: Context): boolean {
  const { method, path } = context.req;
  return ['GET', 'POST', 'PUT', 'DELETE']
    .filter((other) => other !== method)
    .some((other) => app.router.match(other, path)[0].some(([[, route]]) => route.method === other));
}
