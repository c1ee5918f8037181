/** Configs and modes: global, of a context or of a subject. */
import type { Hono } from 'hono';
import type { AuditDetails } from '../../../base/index.ts';
import type { Config } from '../records.ts';
import type { SchemaRegistry } from '../registry.ts';
import { RegistryError } from '../registry-error.ts';
import { contextPrefix, GLOBAL_CONTEXT } from '../subject.ts';
import { auditSettings } from './audit.ts';
import { bodyOf, reply } from './exchange.ts';
import { configUpdate, modeUpdate } from './json-body.ts';
import { checkSubject, flag, scopeOf } from './parameters.ts';

export function settingRoutes(api: Hono, registry: SchemaRegistry): void {
  for (const path of ['/config', '/config/:subject']) {
    api.get(path, async (context) =>
      reply(context, await registry.config(scopeOf(context), flag(context, 'defaultToGlobal'))),
    );
    api.put(path, async (context) => {
      const update = configUpdate(await bodyOf(context));
      auditSettings(context, audited(update));
      const scope = scopeOf(context);
      if (scope !== null) checkSubject(scope, true);
      return reply(context, updatedBody(await registry.updateConfig(scope, update)));
    });
    api.delete(path, async (context) => reply(context, await registry.deleteConfig(scopeOf(context))));
  }
  for (const path of ['/mode', '/mode/:subject']) {
    api.get(path, async (context) =>
      reply(context, { mode: await registry.mode(scopeOf(context), flag(context, 'defaultToGlobal')) }),
    );
    api.put(path, async (context) => {
      const scope = scopeOf(context);
      if (scope !== null) checkSubject(scope, true);
      const body = await bodyOf(context);
      const mode = modeUpdate(body);
      auditSettings(context, [['mode', mode]]);
      if (mode === 'FORWARD' && scope !== contextPrefix(GLOBAL_CONTEXT))
        throw new RegistryError(42204, 'Forward mode only supported on global level');
      await registry.setMode(scope, mode, flag(context, 'force'));
      return reply(context, { mode: body['mode'] });
    });
    api.delete(path, async (context) =>
      reply(context, { mode: await registry.deleteMode(scopeOf(context), flag(context, 'recursive')) }),
    );
  }
}

/** Metadata and rules may contain secrets, so the audit log only names them. */
const audited = (update: Config): AuditDetails =>
  Object.entries(updatedBody(update)).map(([name, value]: [string, unknown]) => [
    name,
    typeof value === 'string' || typeof value === 'boolean' || value === null ? value : '[hidden]',
  ]);

/** The response to a change calls the level `compatibility`, as the request does. */
const updatedBody = (config: Config): object =>
  Object.fromEntries(
    Object.entries(config).map(([name, value]) => [name === 'compatibilityLevel' ? 'compatibility' : name, value]),
  );
