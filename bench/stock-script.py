"""What a user would write instead of `ottla produce` and `ottla consume`: TASK TOPIC COUNT REGISTRY [SCHEMA_FILE] -b SERVER"""
import json
import sys

from confluent_kafka import Consumer, Producer, TopicPartition

task, topic, count, url, *rest = sys.argv[1:]
common = {"bootstrap.servers": rest[-1]}
encode = decode = None
if len(rest) > 2:
    from confluent_kafka.schema_registry import SchemaRegistryClient
    from confluent_kafka.serialization import MessageField, SerializationContext

    registry, context = SchemaRegistryClient({"url": url}), SerializationContext(topic, MessageField.VALUE)
    if rest[0].endswith(".avsc"):
        from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer

        with open(rest[0]) as schema:
            serialize, deserialize = AvroSerializer(registry, schema.read()), AvroDeserializer(registry)
        encode = lambda line: serialize(json.loads(line), context)
        decode = lambda value: json.dumps(deserialize(value, context))
    else:
        from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
        from google.protobuf import descriptor_pool, json_format, message_factory

        # The file has a descriptor, which is loaded as the module of protoc would do it.
        with open(rest[0], "rb") as schema:
            descriptor = descriptor_pool.Default().AddSerializedFile(schema.read())
        Reading = message_factory.GetMessageClass(descriptor.message_types_by_name["Reading"])
        serialize, deserialize = ProtobufSerializer(Reading, registry), ProtobufDeserializer(Reading)
        encode = lambda line: serialize(json_format.Parse(line, Reading()), context)
        decode = lambda value: json_format.MessageToJson(deserialize(value, context), indent=None)

if task == "produce":
    producer = Producer({**common, "enable.idempotence": True, "queue.buffering.max.messages": 0})
    for line in sys.stdin.buffer:
        producer.produce(topic, encode(line) if encode else line[:-1])
    sys.exit(producer.flush())

consumer = Consumer({**common, "group.id": "script", "enable.auto.commit": False, "fetch.queue.backoff.ms": 10})
consumer.assign([TopicPartition(topic, 0, 0)])
left = int(count)
while left > 0:
    for record in consumer.consume(min(left, 1000), 1):
        value = record.value()
        sys.stdout.buffer.write((decode(value).encode() if decode else value) + b"\n")
        left -= 1
