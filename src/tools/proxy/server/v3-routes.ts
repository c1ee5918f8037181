/** The part of v3 that is offered: the id of the cluster, and producing. */
import * as v from 'valibot';
import type { PlainResponse } from '../../../adapters/http/index.ts';
import { answer, answerText, JSON_TYPE, jsonOf, readJson, shaped, type Call, type Routes } from './call.ts';
import { CODE, errorBody, ProxyError } from './errors.ts';
import { elementsOf, fieldsOf } from './formats.ts';
import { jsonObjects } from './json-stream.ts';
import { produceEach } from './v3-records.ts';

const BATCH = v.strictObject({
  entries: v.pipe(
    v.array(v.looseObject({ id: v.union([v.string(), v.number()]) })),
    v.nonEmpty('the list is empty'),
    v.check((all) => new Set(all.map(({ id }) => String(id))).size === all.length, 'two entries have the same id'),
  ),
});

export const notOffered = (): ProxyError =>
  new ProxyError(
    CODE.notOffered,
    'this route is not offered: of v3, Ottla has only /v3/clusters and producing. Use v2, the command ottla, or a Kafka client',
  );

const clusterIdOf = async ({ caller }: Call): Promise<string> => (await caller.client.metadata([])).clusterId ?? '';

const clusterJson = ({ baseUrl }: Call, id: string): object => ({
  kind: 'KafkaCluster',
  metadata: { self: `${baseUrl}/v3/clusters/${id}`, resource_name: `crn:///kafka=${id}` },
  cluster_id: id,
});

/** Each line answers one record. As in Confluent's proxy, the id of the cluster is not checked. */
async function* answerLines({ request, caller, held }: Call, clusterId: string, topic: string): AsyncGenerator<string> {
  const line = (value: object): string => `${JSON.stringify(value)}\r\n`;
  // Not `for await`, whose end would close the connection before the last answer.
  const chunks = request.body[Symbol.asyncIterator]();
  const body = { [Symbol.asyncIterator]: () => ({ next: () => chunks.next() }) };
  let isEmpty = true;
  try {
    for await (const objects of jsonObjects(body, held)) {
      isEmpty = false;
      const results = await produceEach(
        caller,
        topic,
        objects.map((bytes) => () => jsonOf(bytes)),
      );
      yield results
        .map((each) => line('offset' in each ? { error_code: 200, cluster_id: clusterId, ...each } : each))
        .join('');
    }
    if (isEmpty) throw new ProxyError(CODE.badData, 'the body has no record');
  } catch (error) {
    held.set(0);
    yield line(errorBody(error));
    while ((await chunks.next().catch(() => ({ done: true }))).done !== true);
  }
}

async function produceBatch(call: Call, clusterId: string, topic: string): Promise<PlainResponse> {
  const { value, text } = await readJson(call);
  const { entries } = shaped(BATCH, value, CODE.badData);
  const records = elementsOf(fieldsOf(text).get('entries')).map((text, at) => () => ({ value: entries[at], text }));
  const results = (await produceEach(call.caller, topic, records)).map((each, at) => ({
    id: entries[at]?.id,
    ...each,
  }));
  const successes = results.filter((each) => 'offset' in each).map((each) => ({ ...each, cluster_id: clusterId }));
  return answer({ successes, failures: results.filter((each) => !('offset' in each)) }, JSON_TYPE, 207);
}

export const v3Routes: Routes = {
  '/v3/clusters': {
    async GET(call) {
      const metadata = { self: `${call.baseUrl}/v3/clusters`, next: null };
      return answer(
        { kind: 'KafkaClusterList', metadata, data: [clusterJson(call, await clusterIdOf(call))] },
        JSON_TYPE,
      );
    },
  },
  '/v3/clusters/*': {
    async GET(call, id) {
      if (id !== (await clusterIdOf(call)))
        throw new ProxyError(CODE.noRoute, `the cluster ${id} is not behind this proxy`);
      return answer(clusterJson(call, id), JSON_TYPE);
    },
  },
  '/v3/clusters/*/topics/*/records': { POST: (call, id, topic) => answerText(answerLines(call, id, topic), JSON_TYPE) },
  '/v3/clusters/*/topics/*/records:batch': { POST: produceBatch },
};
