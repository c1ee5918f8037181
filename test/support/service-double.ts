/** Answers the requests of an export from a table, as a managed service does. It has one topic, `orders`, and takes no sign-in. */
import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { brokerConfigs, configSource, isInRelease, topicSynonyms } from '../../src/config/index.ts';
import type { Acl } from '../../src/metadata/index.ts';
import { loadRelease } from '../../src/server/imitation/release.ts';
import { defaultsOf } from '../../src/server/index.ts';
import {
  decodeMessage,
  encodeResponseFrame,
  Reader,
  readRequestHeader,
  type Input,
  type Message,
} from '../../src/wire/index.ts';
import { apis, type DescribeConfigsRequest } from '../../src/wire/messages/index.ts';

/** With null, the name is listed without its value. */
type Values = Readonly<Record<string, string | null>>;

export interface Service {
  /** The APIs are those of this release of Apache Kafka, apart from `highest` and `lacks`. */
  readonly release: string;
  readonly highest?: Readonly<Record<string, number>>;
  readonly lacks?: readonly string[];
  /** Of the topic, and also the number of brokers; with 0, there is one broker. */
  readonly replicas: number;
  /** The configs that a broker lists as set, or the error code of the answer. */
  readonly broker: Values | number;
  /** Whether a broker also lists the defaults of the release. */
  readonly showsDefaults?: true;
  /** The configs that the topic lists as defaults. With `showsDefaults`, they follow from those of the broker. */
  readonly inherited?: Values;
  readonly topic: Values;
  readonly acls?: readonly Acl[];
}

const TOPIC = 2;

const entriesOf = (values: Values, source: number): object[] =>
  Object.entries(values).map(([name, value]) => ({
    name,
    value,
    readOnly: false,
    configSource: source,
    isSensitive: value === null,
    synonyms: [],
    documentation: null,
  }));

function configsOf({ release, broker, showsDefaults, inherited, topic }: Service, resourceType: number): object[] {
  const older = defaultsOf({ release, isStrict: true, hasTestPace: false });
  const listed = [...brokerConfigs.values()].filter((each) => showsDefaults && isInRelease(each, release));
  const defaults = Object.fromEntries(listed.map(({ name, defaultValue }) => [name, older.get(name) ?? defaultValue]));
  const set = typeof broker === 'number' ? {} : broker;
  const ofBroker = Object.entries(topicSynonyms).flatMap(([name, synonym]) =>
    showsDefaults ? [[name, set[synonym] ?? defaults[synonym] ?? null] as const] : [],
  );
  const [own, source, others] =
    resourceType === TOPIC
      ? [topic, configSource.topic, inherited ?? Object.fromEntries(ofBroker)]
      : [set, configSource.staticBroker, defaults];
  const unset = Object.fromEntries(Object.entries(others).filter(([name]) => !(name in own)));
  return [...entriesOf(own, source), ...entriesOf(unset, configSource.default)];
}

export async function serviceDouble(service: Service): Promise<{ readonly port: number } & AsyncDisposable> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const ids = Array.from({ length: Math.max(service.replicas, 1) }, (_, id) => id);
  const brokers = ids.map((id) => ({ nodeId: id, brokerId: id, host: '127.0.0.1', port, rack: null }));
  const cluster = { errorCode: 0, errorMessage: null, clusterId: 'of-a-service', controllerId: 0, brokers };
  const replicas = ids.slice(0, service.replicas);
  const partition = { errorCode: 0, partitionIndex: 0, leaderId: 0, replicaNodes: replicas, isrNodes: replicas };
  const apiKeys = [...(await loadRelease(service.release)).versions].flatMap(([apiKey, [minVersion, highest]]) => {
    const name = apis.get(apiKey)?.name ?? '';
    return service.lacks?.includes(name)
      ? []
      : [{ apiKey, minVersion, maxVersion: service.highest?.[name] ?? highest }];
  });
  const answers: Readonly<Record<string, (request: unknown) => object>> = {
    ApiVersions: () => ({ errorCode: 0, apiKeys }),
    DescribeCluster: () => cluster,
    Metadata: () => ({ ...cluster, topics: [{ errorCode: 0, name: 'orders', partitions: [partition] }] }),
    DescribeClientQuotas: () => ({ errorCode: 0, errorMessage: null, entries: [] }),
    DescribeAcls: () => ({
      errorCode: 0,
      errorMessage: null,
      resources: (service.acls ?? []).map((acl) => ({ ...acl, acls: [acl] })),
    }),
    DescribeConfigs: (request) => ({
      results: (request as DescribeConfigsRequest).resources.map((resource) => ({
        ...resource,
        errorCode: resource.resourceType !== TOPIC && typeof service.broker === 'number' ? service.broker : 0,
        errorMessage: null,
        configs: configsOf(service, resource.resourceType),
      })),
    }),
  };

  function answerTo(frame: Buffer): Buffer {
    const header = readRequestHeader(new Reader(frame), (apiKey) => apis.get(apiKey)?.request.flexibleSince);
    const { apiKey, apiVersion, correlationId, bodyAt } = header;
    const api = apis.get(apiKey);
    const answer = answers[api?.name ?? ''];
    if (api === undefined || answer === undefined) throw new Error(`the table has no answer for the API ${apiKey}`);
    const body = answer(decodeMessage(api.request, apiVersion, frame, bodyAt)) as Input<Message>;
    return Buffer.concat(encodeResponseFrame(api.response, apiVersion, correlationId, body) as Buffer[]);
  }

  server.on('connection', (socket) => {
    let pending = Buffer.alloc(0);
    socket.on('error', () => socket.destroy());
    socket.on('data', (bytes: Buffer) => {
      pending = Buffer.concat([pending, bytes]);
      while (pending.length >= 4 && pending.length >= 4 + pending.readInt32BE()) {
        const end = 4 + pending.readInt32BE();
        socket.write(answerTo(pending.subarray(4, end)));
        pending = pending.subarray(end);
      }
    });
  });
  return { port, [Symbol.asyncDispose]: () => server[Symbol.asyncDispose]() };
}
