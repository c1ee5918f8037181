"""What a user would write instead of `ottla produce` and `ottla consume`: TASK TOPIC COUNT REGISTRY [AVRO_FILE] -b SERVER"""
import json
import sys

from confluent_kafka import Consumer, Producer, TopicPartition

task, topic, count, url, *rest = sys.argv[1:]
common = {"bootstrap.servers": rest[-1]}
encode = decode = None
if len(rest) > 2:
    from confluent_kafka.schema_registry import SchemaRegistryClient
    from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
    from confluent_kafka.serialization import MessageField, SerializationContext

    registry, context = SchemaRegistryClient({"url": url}), SerializationContext(topic, MessageField.VALUE)
    with open(rest[0]) as schema:
        encode, decode = AvroSerializer(registry, schema.read()), AvroDeserializer(registry)

if task == "produce":
    producer = Producer({**common, "enable.idempotence": True, "queue.buffering.max.messages": 0})
    for line in sys.stdin.buffer:
        producer.produce(topic, encode(json.loads(line), context) if encode else line[:-1])
    sys.exit(producer.flush())

consumer = Consumer({**common, "group.id": "script", "enable.auto.commit": False, "fetch.queue.backoff.ms": 10})
consumer.assign([TopicPartition(topic, 0, 0)])
left = int(count)
while left > 0:
    for record in consumer.consume(min(left, 1000), 1):
        value = record.value()
        sys.stdout.buffer.write((json.dumps(decode(value, context)).encode() if decode else value) + b"\n")
        left -= 1
