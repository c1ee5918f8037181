"""confluent-kafka-python's serializers: `registry.py BOOTSTRAP_SERVERS REGISTRY_URL`."""

import functools
import json
import sys
import time
import traceback
from pathlib import Path

from confluent_kafka import Consumer, KafkaError, KafkaException, Producer
from confluent_kafka.admin import AdminClient, NewTopic
from confluent_kafka.schema_registry import SchemaRegistryClient, header_schema_id_serializer
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.error import SchemaRegistryError
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import descriptor_pb2, descriptor_pool, json_format, message_factory

# For each version of the schema (first, compatible, incompatible), an order and the schema in each format.
ORDERS = json.loads(Path(__file__).with_name("orders.json").read_text())
bootstrap_servers, registry_url = sys.argv[1:]


def new_client():
    return SchemaRegistryClient({"url": registry_url, "max.retries": 0})


@functools.cache
def message_class(version):
    pool = descriptor_pool.DescriptorPool()
    file = json_format.ParseDict(ORDERS[version]["protobuf"], descriptor_pb2.FileDescriptorProto())
    pool.AddSerializedFile(file.SerializeToString())
    return message_factory.GetMessageClass(pool.FindMessageTypeByName("shop.Order"))


def schema_text(version, schema_format):
    return json.dumps(ORDERS[version][schema_format])


FORMATS = {
    "avro": (
        lambda version, conf: AvroSerializer(new_client(), schema_text(version, "avro"), conf=conf),
        lambda: AvroDeserializer(new_client()),
    ),
    "json": (
        lambda version, conf: JSONSerializer(schema_text(version, "json"), new_client(), conf=conf),
        lambda: JSONDeserializer(None, schema_registry_client=new_client()),
    ),
    "protobuf": (
        lambda version, conf: ProtobufSerializer(message_class(version), new_client(), conf=conf),
        lambda: ProtobufDeserializer(message_class("compatible"), schema_registry_client=new_client()),
    ),
}


def write(schema_format, version, context, conf=None):
    order = ORDERS[version]["order"]
    value = message_class(version)(**order) if schema_format == "protobuf" else order
    return FORMATS[schema_format][0](version, conf)(value, context)


def read(schema_format, value, context):
    order = FORMATS[schema_format][1]()(value, context)
    return json_format.MessageToDict(order) if schema_format == "protobuf" else order


def consume(topic, count):
    consumer = Consumer(
        {"bootstrap.servers": bootstrap_servers, "group.id": topic, "auto.offset.reset": "earliest"}
    )
    consumer.subscribe([topic])
    values = []
    deadline = time.monotonic() + 20
    while len(values) < count:
        if time.monotonic() > deadline:
            raise TimeoutError(f"{len(values)} of {count} records in 20 s")
        message = consumer.poll(0.5)
        if message is not None and message.error() is None:
            values.append(message.value())
    consumer.close()
    return values


def expect(actual, expected):
    if actual != expected:
        raise AssertionError(f"{actual} instead of {expected}")


def round_trip(topic, schema_format):
    context = SerializationContext(topic, MessageField.VALUE)
    producer = Producer({"bootstrap.servers": bootstrap_servers})
    for version in ("first", "compatible"):
        producer.produce(topic, write(schema_format, version, context))
        producer.flush(10)
    orders = [read(schema_format, value, context) for value in consume(topic, 2)]
    expect(orders, [ORDERS["first"]["order"], ORDERS["compatible"]["order"]])
    expect(new_client().get_versions(f"{topic}-value"), [1, 2])


def incompatible_schema(topic, schema_format):
    try:
        write(schema_format, "incompatible", SerializationContext(topic, MessageField.VALUE))
    except SchemaRegistryError as error:
        expect(error.http_status_code, 409)
    else:
        raise AssertionError("the schema was accepted")
    expect(new_client().get_versions(f"{topic}-value"), [1, 2])


def guid_in_header(topic, schema_format):
    context = SerializationContext(topic, MessageField.VALUE, [])
    value = write(schema_format, "compatible", context, {"schema.id.serializer": header_schema_id_serializer})
    expect([name for name, _ in context.headers], ["__value_schema_id"])
    expect(read(schema_format, value, context), ORDERS["compatible"]["order"])


def validation(topic, schema_format):
    configs = {"confluent.value.schema.validation": "true", "ottla.schema.content.validation": "value"}
    admin = AdminClient({"bootstrap.servers": bootstrap_servers})
    admin.create_topics([NewTopic(topic, 1, config=configs)])[topic].result()
    context = SerializationContext(topic, MessageField.VALUE, [])
    good = write(schema_format, "compatible", context, {"schema.id.serializer": header_schema_id_serializer})
    producer = Producer({"bootstrap.servers": bootstrap_servers, "transactional.id": topic})
    producer.init_transactions(20)
    codes = []

    def commit(value):
        producer.begin_transaction()
        producer.produce(topic, value, headers=context.headers, on_delivery=lambda error, _: codes.append(error and error.code()))
        try:
            producer.commit_transaction(20)
        except KafkaException as error:
            expect(error.args[0].txn_requires_abort(), True)
            producer.abort_transaction(20)
            return False
        return True

    expect([commit(good[:-1]), codes], [False, [KafkaError.INVALID_RECORD]])
    # librdkafka aborts the next transaction too, when it notices the gap in its sequence numbers.
    expect(commit(good) or commit(good), True)
    expect(consume(topic, 1), [good])


def check(title, run, *args):
    try:
        run(*args)
        print(json.dumps({"title": title}), flush=True)
    except Exception:
        print(json.dumps({"title": title, "error": traceback.format_exc()[-600:]}), flush=True)


for name in FORMATS:
    topic = f"python-{name}"
    check(f"{name}: the producer registers schemas, and the consumer finds them", round_trip, topic, name)
    check(f"{name}: an incompatible schema is rejected with status 409", incompatible_schema, topic, name)
    check(f"{name}: the consumer finds a schema by the GUID in a record header", guid_in_header, topic, name)
    check(f"{name}: a topic refuses a cut value, which aborts its transaction", validation, f"{topic}-checked", name)
