// @confluentinc/schemaregistry: `confluent-registry.js FOLDER BOOTSTRAP_SERVERS REGISTRY_URL`.
import { installed } from '../behaviours/clients/javascript/lines.js';
import { checkFormats, orders } from './checks.js';

const [folder, bootstrapServers, url] = process.argv.slice(2);
const library = await installed(folder, '@confluentinc/schemaregistry');
const { create, createFileRegistry, fromJson } = await installed(folder, '@bufbuild/protobuf');
const { FileDescriptorProtoSchema } = await installed(folder, '@bufbuild/protobuf/wkt');
const { SerdeType } = library;
const newClient = () => new library.SchemaRegistryClient({ baseURLs: [url], maxRetries: 0 });

/** Registers the schema itself: with `useLatestVersion`, the Avro and JSON serializers use the latest registered schema. */
const byLatest = (schemaType, Serializer, Deserializer) => ({
  write: async (topic, version) => {
    const client = newClient();
    const schema = JSON.stringify(orders[version][schemaType.toLowerCase()]);
    await client.register(`${topic}-value`, { schemaType, schema });
    return new Serializer(client, SerdeType.VALUE, { useLatestVersion: true }).serialize(topic, orders[version].order);
  },
  read: (topic, value) => new Deserializer(newClient(), SerdeType.VALUE, {}).deserialize(topic, value),
});

const protobuf = {
  write: (topic, version) => {
    const file = fromJson(FileDescriptorProtoSchema, orders[version].protobuf);
    const registry = createFileRegistry(file, () => undefined);
    const serializer = new library.ProtobufSerializer(newClient(), SerdeType.VALUE, { autoRegisterSchemas: true });
    serializer.registry.add(registry.getMessage('shop.Order'));
    return serializer.serialize(topic, create(registry.getMessage('shop.Order'), orders[version].order));
  },
  read: (topic, value) => new library.ProtobufDeserializer(newClient(), SerdeType.VALUE, {}).deserialize(topic, value),
};

await checkFormats('confluent', bootstrapServers, url, {
  avro: byLatest('AVRO', library.AvroSerializer, library.AvroDeserializer),
  json: byLatest('JSON', library.JsonSerializer, library.JsonDeserializer),
  protobuf,
});
