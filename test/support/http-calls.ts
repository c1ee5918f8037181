/** One round through each route of the proxy, the schema registry and the control API. A round undoes its changes. */
import { expect } from '@jest/globals';
import { mediaType, proxyAt } from './proxy.ts';

type Json = Record<string, unknown>;
/** A line such as `GET /subjects`, alone or with a body. */
type Step = string | readonly [line: string, body: object];

/** Rejects unless the request succeeds. */
export async function succeed(url: string, line: string, body?: object, type = 'application/json'): Promise<Json> {
  const answer = await proxyAt(url).send(line, body, { 'content-type': type });
  if (answer.status >= 300) throw new Error(`${line}: ${answer.text}`);
  return answer.body as Json;
}

async function inTurn(url: string, steps: readonly Step[]): Promise<void> {
  for (const step of steps) await (typeof step === 'string' ? succeed(url, step) : succeed(url, ...step));
}

/** Needs the topic `orders`. Subscriptions need a group, so their calls belong to a client's life. */
export async function callProxy(url: string, name: string): Promise<void> {
  const place = { topic: 'orders', partition: 0 };
  const [partitions, offsets] = [{ partitions: [place] }, { offsets: [{ ...place, offset: 0 }] }];
  for (const path of ['orders', 'orders/partitions/0'])
    await succeed(url, `POST /topics/${path}`, { records: [{ value: name }] }, mediaType('json'));
  const { path } = await proxyAt(url).instance('assigned', [], { name });
  const value = { type: 'JSON', data: name };
  const { data } = await succeed(url, 'GET /v3/clusters');
  const cluster = `/v3/clusters/${(data as { cluster_id: string }[])[0]?.cluster_id}`;
  await inTurn(url, [
    ...['', 'brokers', 'topics', 'topics/orders', 'topics/orders/partitions'].map((each) => `GET /${each}`),
    ...['', '/offsets', '/records?offset=0&count=1'].map((each) => `GET /topics/orders/partitions/0${each}`),
    `GET ${cluster}`,
    [`POST ${cluster}/topics/orders/records`, { value }],
    [`POST ${cluster}/topics/orders/records:batch`, { entries: [{ id: name, value }] }],
    [`POST ${path}/assignments`, partitions],
    [`POST ${path}/positions/end`, partitions],
    [`POST ${path}/positions/beginning`, partitions],
    [`POST ${path}/positions`, offsets],
    ...['records', 'assignments', 'subscription'].map((each) => `GET ${path}/${each}`),
    [`POST ${path}/offsets`, offsets],
    [`GET ${path}/offsets`, partitions],
    `DELETE ${path}/subscription`,
    `DELETE ${path}`,
  ]);
}

export async function callRegistry(url: string, name: string): Promise<void> {
  const schema = { schema: '"string"', metadata: { properties: { owner: 'shop' } } };
  const subject = `/subjects/${name}`;
  const { id, guid } = await succeed(url, `POST ${subject}/versions`, schema);
  const resource = { resourceName: name, resourceNamespace: 'shop', resourceId: name };
  const association = { subject: name, lifecycle: 'WEAK' };
  await inTurn(url, [
    ...['', 'subjects', 'contexts', 'schemas', 'schemas/types'].map((each) => `GET /${each}`),
    ...['id', 'version', 'deployment'].map((each) => `GET /v1/metadata/${each}`),
    ...['', '/schema', '/subjects', '/versions'].map((each) => `GET /schemas/ids/${String(id)}${each}`),
    ...['', '/ids'].map((each) => `GET /schemas/guids/${String(guid)}${each}`),
    ...['', '/1', '/1/schema', '/1/referencedby'].map((each) => `GET ${subject}/versions${each}`),
    `GET ${subject}/metadata?key=owner&value=shop`,
    ...[subject, `/compatibility${subject}/versions`, `/compatibility${subject}/versions/1`].map((path): Step => [
      `POST ${path}`,
      schema,
    ]),
    ...['', `/${name}`].flatMap((scope): Step[] => [
      [`PUT /config${scope}`, { compatibility: 'FULL' }],
      [`PUT /mode${scope}`, { mode: 'READWRITE' }],
      ...['GET /config', 'GET /mode', 'DELETE /config', 'DELETE /mode'].map((line) => line + scope),
    ]),
    ['POST /associations', { ...resource, associations: [association] }],
    [`PUT /associations/resources/${name}`, { ...resource, associations: [association] }],
    ['POST /associations:batchGet', { requests: [resource] }],
    [
      'POST /associations:batchMutate',
      { requests: [{ ...resource, associations: [{ ...association, opType: 'UPSERT' }] }] },
    ],
    ...['resources', 'resources/shop', 'subjects'].map((each) => `GET /associations/${each}/${name}`),
    `DELETE /associations/resources/${name}`,
    [`POST ${subject}/versions/1/tags`, { metadata: { properties: { owner: 'kiosk' } } }],
    ...['/versions/1', '', '?permanent=true'].map((each) => `DELETE ${subject}${each}`),
    [`POST /subjects/:.${name}:a/versions`, schema],
    ...['', '?permanent=true'].map((each) => `DELETE /subjects/:.${name}:a${each}`),
    `DELETE /contexts/.${name}`,
  ]);
}

/** Calls operations of the control API, and remembers which. */
export function controlAt(url: string) {
  const called = new Set(['']);
  const call = (operation: string, body: object = {}): Promise<Json> => (
    called.add(operation),
    succeed(url, `POST /${operation}`, body)
  );
  return {
    call,
    /** For an operation whose condition does not hold. */
    timesOut: async (operation: string, body: object): Promise<void> => {
      await expect(call(operation, { ...body, timeout: 1 })).rejects.toThrow('"code":"timeout"');
    },
    uncalled: async (): Promise<string[]> => {
      const { paths } = await succeed(url, 'GET /openapi.json');
      return Object.keys(paths as Json).filter((path) => !called.has(path.slice(1)));
    },
  };
}
