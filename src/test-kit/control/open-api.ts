import * as v from 'valibot';
import { API_VERSION, operations, overview } from './control-operations.ts';
import { FAILURES } from './failures.ts';
import { forkId, type Operation } from './operation.ts';
import { about, jsonSchemaOf, listOf, named, object, text, type Schema } from '../../input/index.ts';

const code = about(
  'Missing if the request is refused because it comes from a web page',
  v.picklist(Object.keys(FAILURES)),
);
const warnings = about('Ignored parameters, and the new warnings of the broker about the test', listOf(text));
const failure = named('Failure', object({ error: text }, { code, warnings }));
const broker = { name: 'broker', in: 'query', description: v.getDescription(forkId), schema: { type: 'string' } };

/** Moves named schemas to `components`, so that generated clients have one class for each. */
function withReferences(value: unknown, components: Record<string, unknown>): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map((each) => withReferences(each, components));
  const copy = Object.fromEntries(Object.entries(value).map(([key, each]) => [key, withReferences(each, components)]));
  const { title } = copy;
  if (typeof title !== 'string') return copy;
  components[title] = copy;
  return { $ref: `#/components/schemas/${title}` };
}

const json = (schema: Schema): object => ({ content: { 'application/json': { schema: jsonSchemaOf(schema) } } });

function responses(result: Schema): object {
  const all = Object.entries(FAILURES);
  const ofFailures = all.map(([, { status }]) => {
    const meanings = all
      .filter(([, each]) => each.status === status)
      .map(([name, { means }]) => `\`${name}\`: ${means}`);
    return [status, { description: meanings.join('; '), ...json(failure) }] as const;
  });
  return { 200: { description: 'Done', ...json(result) }, ...Object.fromEntries(ofFailures) };
}

const post = (name: string, { does, request, gives, mayGive }: Operation): object => ({
  operationId: name.replace(/\W+(\w)/, (_, letter: string) => letter.toUpperCase()),
  summary: does,
  parameters: [broker],
  requestBody: { required: jsonSchemaOf(request).required !== undefined, ...json(request) },
  responses: responses(object(gives, { ...mayGive, warnings })),
});

export function openApi({ hasToken }: { readonly hasToken: boolean }): object {
  const get = {
    operationId: 'overview',
    summary: 'Returns the addresses',
    parameters: [broker],
    responses: responses(overview),
  };
  const posts = Object.entries(operations).map(
    ([name, operation]) => [`/${name}`, { post: post(name, operation) }] as const,
  );
  const schemas = {};
  return {
    openapi: '3.1.0',
    info: { title: 'Control API of Ottla', version: String(API_VERSION) },
    security: hasToken ? [{ token: [] }] : [],
    paths: withReferences({ '/': { get }, ...Object.fromEntries(posts) }, schemas),
    components: { schemas, securitySchemes: { token: { type: 'http', scheme: 'bearer' } } },
  };
}
