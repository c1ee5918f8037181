import type { Context, MiddlewareHandler } from 'hono';
import type { AuditDetails, AuditEvent, AuditLog } from '../../../base/index.ts';
import type { HttpClient } from '../../../adapters/http/index.ts';
import { FORWARDED, isWrite } from './forwarding.ts';

/** Parameters that change the effect of a request. */
const PARAMETERS = ['permanent', 'force', 'recursive', 'dryRun'];
/** Variable of Hono's context: whether a request in a batch has failed. The status is 207 in either case. */
export const PARTLY_FAILED = 'partlyFailed';
/** Variable of Hono's context: the `AuditDetails` that a route takes from the body. */
const NEW_SETTINGS = 'newSettings';

export const auditSettings = (context: Context, settings: AuditDetails): void => context.set(NEW_SETTINGS, settings);

/**
 * Logs each writing request with its result. A forwarded one is logged by both registries: only the first knows the client's
 * address, and the second cannot trust the header that marks it.
 */
export function auditWrites(audit: AuditLog): MiddlewareHandler {
  return (context, next) => (isWrite(context.req) ? next().then(() => audit.write(entryOf(context))) : next());
}

function entryOf(context: Context): AuditEvent {
  const { req, res } = context;
  const { user, address } = context.env as HttpClient;
  const parameters = PARAMETERS.flatMap((name) => {
    const value = req.query(name);
    return value === undefined ? [] : [[name, value] as const];
  });
  const details = [...parameters, ...((context.get(NEW_SETTINGS) as AuditDetails | undefined) ?? [])];
  const isUndecided = res.status >= 500;
  const isOwn = address === '';
  return {
    kind: res.ok || isUndecided ? 'change' : 'refusal',
    action: req.method,
    resource: `SchemaRegistry:${req.path}`,
    principal: isOwn ? 'Broker:this' : `User:${user ?? 'ANONYMOUS'}`,
    address: isOwn ? '127.0.0.1' : address,
    result: res.ok && context.get(PARTLY_FAILED) !== true ? 'ok' : isUndecided ? 'unknown' : `HTTP_${res.status}`,
    details: req.header(FORWARDED) === undefined ? details : [...details, ['forwarded', true]],
  };
}
