import { deepStrictEqual } from 'node:assert';
import { systemClock } from '../../../src/base/index.ts';
import {
  Client,
  describeTopics,
  listOffsets,
  networkTransport,
  parseBootstrapServers,
  readRanges,
} from '../../../src/client/index.ts';
import { connectTcp } from '../../../src/adapters/network/index.ts';
import { httpTransport, RegistryClient, Serde } from '../../../src/schemas/serde/index.ts';

/** The magic byte, the schema id and the index of the first message. */
const PROTOBUF_HEADER_BYTES = 6;

/** Go writes the fields of a dynamic Protobuf message in a random order, so for Go the bytes after the header are sorted. */
function hexOf(topic: string, bytes: Buffer): string {
  const copy = Buffer.from(bytes);
  if (topic === 'go-protobuf') copy.subarray(PROTOBUF_HEADER_BYTES).sort();
  return copy.toString('hex');
}

/** Decodes every value that the libraries have produced, and checks that encoding it again gives the same bytes. */
export async function checkSameBytes(bootstrapServers: string, url: string): Promise<void> {
  const client = new Client({
    transport: networkTransport(parseBootstrapServers(bootstrapServers), connectTcp),
    clock: systemClock,
  });
  const serde = new Serde(new RegistryClient(httpTransport({ url })));
  const types = new Set<string>();
  try {
    const topics = (await describeTopics(client)).filter(({ name }) => !/^_|-checked$/.test(name));
    const ends = await listOffsets(
      client,
      topics.flatMap(({ partitions }) => partitions),
      'latest',
    );
    for await (const records of readRanges(
      client,
      ends.map((each) => ({ ...each, offset: 0, end: each.offset })),
    )) {
      for (const { topic, value } of records) {
        const decoded = value === null ? undefined : await serde.decode(value, undefined, '');
        if (value === null || decoded === undefined) throw new Error(`a value in ${topic} has no schema`);
        const encode = await serde.encoder({ id: decoded.schemaId, message: decoded.message });
        // Libraries differ in the spaces and escapes of JSON.
        const comparable = (bytes: Buffer): unknown =>
          decoded.type === 'JSON' ? JSON.parse(bytes.toString('utf8', 5)) : hexOf(topic, bytes);
        // @kafkajs/confluent-schema-registry writes Protobuf without the message indexes of the wire format.
        const lacksIndexes = decoded.type === 'PROTOBUF' && topic.includes('kafkajs');
        const expected = lacksIndexes ? Buffer.concat([value.subarray(0, 5), Buffer.of(0), value.subarray(5)]) : value;
        deepStrictEqual([topic, comparable(encode(decoded.value))], [topic, comparable(expected)]);
        types.add(decoded.type);
      }
    }
  } finally {
    client.close();
  }
  deepStrictEqual([...types].sort(), ['AVRO', 'JSON', 'PROTOBUF']);
}
