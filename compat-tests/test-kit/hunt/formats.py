"""Orders in the format that the variable FORMAT names, with the stock serializers of confluent-kafka."""
import json
import os
import time

FORMAT = os.environ.get("FORMAT", "JSON")
FIELDS = {"id": "string", "account": "string", "amount": "int", "at": "long"}


class RegistryError(Exception):
    """The registry cannot be reached. The record may be good."""


def message_class():
    from google.protobuf import descriptor_pb2, descriptor_pool, message_factory

    field = descriptor_pb2.FieldDescriptorProto
    types = {"string": field.TYPE_STRING, "int": field.TYPE_INT32, "long": field.TYPE_INT64}
    file = descriptor_pb2.FileDescriptorProto(name="order.proto", syntax="proto3")
    message = file.message_type.add(name="Order")
    for number, (name, kind) in enumerate(FIELDS.items(), 1):
        message.field.add(name=name, number=number, type=types[kind], label=field.LABEL_OPTIONAL)
    return message_factory.GetMessageClass(descriptor_pool.Default().AddSerializedFile(file.SerializeToString()).message_types_by_name["Order"])


def serdes(registry):
    """Returns the deserializer and the serializer, both for dictionaries."""
    if FORMAT == "AVRO":
        from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer

        schema = {"type": "record", "name": "Order", "fields": [{"name": name, "type": kind} for name, kind in FIELDS.items()]}
        return AvroDeserializer(registry), AvroSerializer(registry, json.dumps(schema))
    if FORMAT == "JSON_SCHEMA":
        from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer

        schema = {"title": "Order", "type": "object", "required": list(FIELDS)}
        return JSONDeserializer(None, schema_registry_client=registry), JSONSerializer(json.dumps(schema), registry)
    from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer

    order = message_class()
    read, write = ProtobufDeserializer(order, {}, registry), ProtobufSerializer(order, registry)
    as_dict = lambda message: message and {name: getattr(message, name) for name in FIELDS}
    return lambda data, context: as_dict(read(data, context)), lambda value, context: write(order(**value), context)


if FORMAT == "JSON":
    read_once = lambda data: data and json.loads(data)
    write_once = lambda value, topic: json.dumps(value).encode()
else:
    import httpx2
    from confluent_kafka.schema_registry import SchemaRegistryClient
    from confluent_kafka.serialization import MessageField, SerializationContext, SerializationError

    deserializer, serializer = serdes(SchemaRegistryClient({"url": os.environ["SCHEMA_REGISTRY_URL"]}))

    def call(serde, value, topic):
        try:
            return serde(value, SerializationContext(topic, MessageField.VALUE))
        except httpx2.TransportError as error:
            raise RegistryError(f"the registry has failed: {error}") from error
        except SerializationError as error:
            raise ValueError(error) from error

    read_once = lambda data: call(deserializer, data, "orders")
    write_once = lambda value, topic: call(serializer, value, topic)


def patiently(work, *arguments):
    while True:
        try:
            return work(*arguments)
        except RegistryError as error:
            print(error, flush=True)
            time.sleep(0.5)


def read(data):
    """Returns None for a tombstone, and raises ValueError for a bad record."""
    return patiently(read_once, data)


def write(value, topic):
    """Adds the time, which varies between runs."""
    return patiently(write_once, {**value, "at": time.time_ns() // 1_000_000}, topic)
