/** Subjects and their versions: registration, look-up, deletion and checks of compatibility. */
import type { Context, Hono } from 'hono';
import { mapInSlices, type Clock } from '../../../base/index.ts';
import type { SchemaRegistry } from '../registry.ts';
import { RegistryError } from '../registry-error.ts';
import { ANY_CONTEXT } from '../subject.ts';
import { bodyOf, reply, text } from './exchange.ts';
import { schemaRequest, tagRequest } from './json-body.ts';
import {
  checkSubject,
  filterOf,
  flag,
  formatOf,
  page,
  prefixOf,
  subjectOf,
  versionIn,
  versionNumber,
} from './parameters.ts';
import type { Rights } from './rights.ts';
import {
  foundBody,
  inFormat,
  inRelease,
  registeredBody,
  registrationBody,
  tagsFor,
  versionBody,
} from './schema-body.ts';

export function subjectRoutes(api: Hono, registry: SchemaRegistry, rights: Rights, clock: Clock): void {
  api.get('/subjects', async (context) => {
    const names = await registry.subjects(prefixOf(context, ANY_CONTEXT), filterOf(context), clock);
    const isShown = await mapInSlices(clock, names, (subject) => rights.shows(context, subject));
    const shown = names.filter((_, at) => isShown[at]);
    return reply(context, page(context, shown));
  });
  api.post('/subjects/:subject', async (context) => {
    const options = { normalize: flag(context, 'normalize'), deleted: flag(context, 'deleted') };
    const version = await registry.lookUp(subjectOf(context), schemaRequest(await bodyOf(context)), options);
    return reply(context, inRelease(context, foundBody(await inFormat(context, registry, version))));
  });
  api.delete('/subjects/:subject', async (context) =>
    reply(context, await registry.deleteSubject(subjectOf(context), flag(context, 'permanent'))),
  );
  api.get('/subjects/:subject/metadata', async (context) => {
    const [keys = [], values = []] = [context.req.queries('key'), context.req.queries('value')];
    const properties = keys.flatMap((key, index) => {
      const value = values[index];
      return value === undefined ? [] : [[key, value] as const];
    });
    const found = await registry.versionWith(subjectOf(context), properties, flag(context, 'deleted'));
    return reply(context, inRelease(context, versionBody(await inFormat(context, registry, found))));
  });
  versionRoutes(api, registry);
  compatibilityRoutes(api, registry);
}

function versionRoutes(api: Hono, registry: SchemaRegistry): void {
  api.get('/subjects/:subject/versions', async (context) => {
    const isNegative = flag(context, 'deletedAsNegative');
    const found = await registry.versions(subjectOf(context), filterOf(context));
    const versions = isNegative ? (await registry.state()).versions(subjectOf(context)) : found;
    const numbers = versions.map(({ version, isDeleted }) => (isDeleted && isNegative ? -version : version));
    return reply(context, page(context, numbers));
  });
  api.post('/subjects/:subject/versions', async (context) => {
    const subject = subjectOf(context);
    checkSubject(subject, false);
    const options = { normalize: flag(context, 'normalize'), force: flag(context, 'force') };
    const registered = await registry.register(subject, schemaRequest(await bodyOf(context)), options);
    return reply(context, registrationBody(context, await inFormat(context, registry, registered)));
  });
  api.post('/subjects/:subject/versions/:version/tags', async (context) => {
    const request = tagRequest(await bodyOf(context));
    return reply(
      context,
      inRelease(
        context,
        registeredBody(await registry.changeTags(subjectOf(context), versionNumber(context), request)),
      ),
    );
  });
  api.get('/subjects/:subject/versions/:version', async (context) => {
    const version = await versionIn(context, registry, flag(context, 'deleted'));
    const tags = await tagsFor(context, registry, version);
    return reply(context, inRelease(context, versionBody(await inFormat(context, registry, version), tags)));
  });
  api.get('/subjects/:subject/versions/:version/schema', async (context) => {
    const version = await versionIn(context, registry, flag(context, 'deleted'));
    return text(context, await registry.formatted(version, formatOf(context)));
  });
  api.get('/subjects/:subject/versions/:version/referencedby', async (context) => {
    const referrers = await registry.referrers(await versionIn(context, registry, true), flag(context, 'deleted'));
    const ids = [...new Set(referrers.map(({ id }) => id))].sort((a, b) => a - b);
    return reply(context, page(context, ids));
  });
  api.delete('/subjects/:subject/versions/:version', async (context) =>
    reply(
      context,
      await registry.deleteVersion(subjectOf(context), versionNumber(context), flag(context, 'permanent')),
    ),
  );
}

function compatibilityRoutes(api: Hono, registry: SchemaRegistry): void {
  const check = async (context: Context, version: number | undefined): Promise<Response> => {
    const isVerbose = flag(context, 'verbose');
    const body = await bodyOf(context);
    const options = { normalize: flag(context, 'normalize') };
    const compare = async () => registry.compatibility(subjectOf(context), version, schemaRequest(body), options);
    const messages = await compare().catch((error: unknown) => {
      if (isVerbose && error instanceof RegistryError && error.code === 42201) return [error.message];
      throw error;
    });
    return reply(context, { is_compatible: messages.length === 0, ...(isVerbose && { messages }) });
  };
  api.post('/compatibility/subjects/:subject/versions/:version', (context) => check(context, versionNumber(context)));
  api.post('/compatibility/subjects/:subject/versions', (context) => check(context, undefined));
}
