/** Orders in Avro, written and read with Confluent's serializers and kafkajs. */
import { createRequire } from 'node:module';
import { join } from 'node:path';
import kafkajs from 'kafkajs';
import { confluentSchemaRegistry } from '../../support/toolchain.ts';

interface Library {
  readonly SerdeType: { readonly VALUE: unknown };
  readonly SchemaRegistryClient: new (options: object) => {
    register(subject: string, schema: object): Promise<number>;
  };
  readonly AvroSerializer: new (...args: unknown[]) => { serialize(topic: string, value: object): Promise<Buffer> };
  readonly AvroDeserializer: new (...args: unknown[]) => {
    deserialize(topic: string, value: Buffer | null): Promise<{ number: number }>;
  };
}

const TOPIC = 'orders';
const GROUP = 'kitchen';
const schemaOf = (name: string): object => ({
  schemaType: 'AVRO',
  schema: JSON.stringify({ type: 'record', name, fields: [{ name: 'number', type: 'int' }] }),
});

const library = async (): Promise<Library> =>
  createRequire(join((await confluentSchemaRegistry()).folder, 'index.js'))('@confluentinc/schemaregistry') as Library;

const kafkaAt = (addresses: string): kafkajs.Kafka =>
  new kafkajs.Kafka({ brokers: addresses.split(','), logLevel: kafkajs.logLevel.NOTHING, retry: { retries: 10 } });

/** Writes the orders 0 to `count` - 1, and commits `committed` for the group. */
export async function writeOrders(addresses: string, url: string, count: number, committed: number): Promise<void> {
  const { SchemaRegistryClient, AvroSerializer, SerdeType } = await library();
  const registry = new SchemaRegistryClient({ baseURLs: [url] });
  // The orders get another id than a new registry would give them.
  await registry.register('other-value', schemaOf('Other'));
  await registry.register(`${TOPIC}-value`, schemaOf('Order'));
  const serializer = new AvroSerializer(registry, SerdeType.VALUE, { useLatestVersion: true });
  const messages: kafkajs.Message[] = [];
  for (let number = 0; number < count; number++)
    messages.push({ value: await serializer.serialize(TOPIC, { number }) });
  const producer = kafkaAt(addresses).producer({ createPartitioner: kafkajs.Partitioners.DefaultPartitioner });
  await producer.connect();
  await producer.send({ topic: TOPIC, messages });
  await producer.disconnect();
  const admin = kafkaAt(addresses).admin();
  await admin.connect();
  await admin.setOffsets({ groupId: GROUP, topic: TOPIC, partitions: [{ partition: 0, offset: String(committed) }] });
  await admin.disconnect();
}

/** The numbers of the orders that the group reads, up to `last`. */
export async function readOrders(addresses: string, url: string, last: number): Promise<number[]> {
  const { SchemaRegistryClient, AvroDeserializer, SerdeType } = await library();
  const deserializer = new AvroDeserializer(new SchemaRegistryClient({ baseURLs: [url] }), SerdeType.VALUE, {});
  const consumer = kafkaAt(addresses).consumer({ groupId: GROUP, maxWaitTimeInMs: 100 });
  await consumer.connect();
  await consumer.subscribe({ topic: TOPIC, fromBeginning: true });
  const numbers: number[] = [];
  await new Promise<void>((done, failed) => {
    const eachMessage = async ({ message }: kafkajs.EachMessagePayload): Promise<void> => {
      await deserializer.deserialize(TOPIC, message.value).then(({ number }) => numbers.push(number), failed);
      if (numbers.at(-1) === last) done();
    };
    consumer.run({ eachMessage }).catch(failed);
  }).finally(() => consumer.disconnect());
  return numbers;
}
