// @kafkajs/confluent-schema-registry: `kafkajs-registry.js FOLDER BOOTSTRAP_SERVERS REGISTRY_URL`.
import { installed } from '../behaviours/clients/javascript/lines.js';
import { checkFormats, orders } from './checks.js';

const [folder, bootstrapServers, host] = process.argv.slice(2);
const { SchemaRegistry, SchemaType } = await installed(folder, '@kafkajs/confluent-schema-registry');
// By default, the library retries rejected requests for several seconds.
const registry = new SchemaRegistry({ host, retry: { retries: 0 } });

const proto = (fields) => `syntax = "proto3"; package shop; message Order { ${fields} }`;
const protobuf = {
  first: proto('int32 id = 1;'),
  compatible: proto('int32 id = 1; string note = 2;'),
  incompatible: proto('string id = 1;'),
};
const format = (type, schemaOf) => ({
  write: async (topic, version) => {
    const { id } = await registry.register({ type, schema: schemaOf(version) }, { subject: `${topic}-value` });
    return registry.encode(id, orders[version].order);
  },
  read: (_topic, value) => registry.decode(value),
});

await checkFormats('kafkajs', bootstrapServers, host, {
  avro: format(SchemaType.AVRO, (version) => JSON.stringify(orders[version].avro)),
  json: format(SchemaType.JSON, (version) => JSON.stringify(orders[version].json)),
  protobuf: format(SchemaType.PROTOBUF, (version) => protobuf[version]),
});
