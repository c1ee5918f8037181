/** The part of v3 that is offered: the id of the cluster, and producing. */
import * as v from 'valibot';
import { mapInSlices, systemClock } from '../../../base/index.ts';
import type { PlainResponse } from '../../../adapters/http/index.ts';
import {
  answer,
  answerPieces,
  answerText,
  inUtf8,
  JSON_TYPE,
  listText,
  shaped,
  type Call,
  type Routes,
} from './call.ts';
import { CODE, errorBody, ProxyError } from './errors.ts';
import { jsonObjects, parsedElement, readList } from './json-stream.ts';
import { produceEach } from './v3-records.ts';

const BATCH = v.strictObject({ entries: v.array(v.unknown()) });
const ENTRY = v.object({ id: v.union([v.string(), v.number()]) });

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
async function* answerLines(call: Call, clusterId: string, topic: string): AsyncGenerator<string> {
  const { request, held } = call;
  const line = (value: object): string => `${JSON.stringify(value)}\r\n`;
  // Not `for await`, whose end would close the connection before the last answer.
  const chunks = request.body[Symbol.asyncIterator]();
  const body = { [Symbol.asyncIterator]: () => ({ next: () => chunks.next() }) };
  let isEmpty = true;
  try {
    for await (const objects of jsonObjects(body, held)) {
      isEmpty = false;
      const results = await produceEach(call, topic, objects.map(inUtf8));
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
  const { envelope, elements } = await readList(call);
  shaped(BATCH, envelope, CODE.badData);
  const ids = await mapInSlices(systemClock, elements.entries(), ([at, json]) => {
    const path = `entries.${at}`;
    return shaped(ENTRY, parsedElement(json, call.held, path), CODE.badData, path).id;
  });
  if (ids.length === 0) throw new ProxyError(CODE.badData, 'entries: the list is empty');
  if (new Set(ids.map(String)).size < ids.length)
    throw new ProxyError(CODE.badData, 'entries: two entries have the same id');
  const results = await produceEach(call, topic, elements);
  const placesOf = (isDelivered: boolean): number[] =>
    [...results.keys()].filter((at) => 'offset' in (results[at] ?? {}) === isDelivered);
  async function* pieces(): AsyncGenerator<string> {
    yield '{"successes":[';
    yield* listText(placesOf(true), (at) => ({ id: ids[at], ...results[at], cluster_id: clusterId }));
    yield '],"failures":[';
    yield* listText(placesOf(false), (at) => ({ id: ids[at], ...results[at] }));
    yield ']}';
  }
  return answerPieces(pieces(), results.length, JSON_TYPE, 207);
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
