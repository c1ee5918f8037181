"""
Generates schemas and records, lets Ottla print each record, changes one field, and lets Ottla write it back. fastavro, Google's Protobuf
and Python's json must find every other field unchanged. OTTLA_EDIT_SEEDS=1-20 tries more seeds.

    ottla run --proxy-port 0 -- python edits.py NODE MAIN_JS
"""
import base64, datetime, decimal, io, itertools, json, os, random, re, struct, subprocess, sys, time, urllib.request, uuid

import fastavro
from confluent_kafka import Consumer, Producer, TopicPartition
from google.protobuf import any_pb2, descriptor_pb2, descriptor_pool, duration_pb2, field_mask_pb2, message_factory
from google.protobuf import struct_pb2, timestamp_pb2, wrappers_pb2

node, main = sys.argv[1:]
proxy, servers, registry = (os.environ[name] for name in ("OTTLA_PROXY_URL", "KAFKA_BOOTSTRAP_SERVERS", "SCHEMA_REGISTRY_URL"))
RECORDS_PER_SCHEMA = 12
TEXTS = ["", "a", "RED", "abcd", "AAAAAA==", "20", "-1.50", "NaN", "2026-02-01", "12:00:00.000", "ü😀", "\ufffd", "\0\n\"", "P1M2DT0.003S"]
KEYS = ["", "1", "0", "n", "__proto__", "constructor", "string", "long", "map", "A", "x.A", "@base64", "@type", "😀"]
DOUBLES = [0.0, -0.0, 20.0, 0.1, 0.5, 1e17, 2.0**63, 1e21, 5e-324, 1.7976931348623157e308, float("inf"), float("-inf"), float("nan")]


def integer(rng, bits, signed=True):
    low, high = (-(2 ** (bits - 1)), 2 ** (bits - 1) - 1) if signed else (0, 2**bits - 1)
    edges = [low, high, 0, 1, 20, -1, 2**31, 2**53 + 1, 0x3132333435363738, rng.randint(low, high), rng.randint(0, 10**8)]
    return rng.choice([each for each in edges if low <= each <= high])


def floating(rng, code):
    edges = DOUBLES if code == "d" else [each for each in DOUBLES if each != 1.7976931348623157e308] + [3.4028234663852886e38]
    return struct.unpack(code, struct.pack(code, rng.choice([*edges, rng.uniform(-1e6, 1e6)])))[0]


def request(url, body=None, media="application/json", method=None):
    data = body if body is None or isinstance(body, bytes) else json.dumps(body).encode()
    headers = {"content-type": media} if data else {"accept": media}
    try:
        return urllib.request.urlopen(urllib.request.Request(url, data, headers, method=method)).read().decode()
    except urllib.error.HTTPError as error:
        raise AssertionError(f"{url}: {error.read().decode()}") from None


def register(subject, kind, text):
    return json.loads(request(f"{registry}/subjects/{subject}/versions", {"schemaType": kind, "schema": text}))["id"]


# Avro

def record(name, **fields):
    return {"type": "record", "name": name, "fields": [{"name": key, "type": each} for key, each in fields.items()]}


def logical(name, base, /, **more):
    return {"type": base, "logicalType": name, **more}


AVRO_TYPES = [
    *"null boolean int long float double bytes string".split(),
    {"type": "enum", "name": "x.Color", "symbols": ["RED", "abcd", "NaN"]},
    {"type": "enum", "name": "y.Color", "symbols": ["a", "RED"]},
    {"type": "fixed", "name": "x.Three", "size": 3},
    record("x.A", n="long"), record("y.A", n="double"), record("x.B", string="string"), record("x.Empty"),
    {"type": "array", "items": ["null", "long", "double", "string", "bytes"]},
    {"type": "map", "values": "long"}, {"type": "map", "values": ["null", "string", {"type": "map", "values": "string"}]},
    logical("date", "int"), logical("time-millis", "int"), logical("time-micros", "long"),
    *(logical(f"{local}timestamp-{unit}", "long") for local in ("", "local-") for unit in ("millis", "micros", "nanos")),
    logical("decimal", "bytes", precision=30, scale=2), logical("decimal", "fixed", name="x.Price", size=9, precision=20, scale=0),
    logical("big-decimal", "bytes"), logical("uuid", "string"), logical("uuid", "fixed", name="x.Id", size=16),
    logical("duration", "fixed", name="x.Span", size=12),
]
kind_of = lambda schema: schema if isinstance(schema, str) else schema["type"]
branch_of = lambda schema: schema if isinstance(schema, str) else schema.get("name", schema["type"])
PAIRS = [list(pair) for pair in itertools.combinations(AVRO_TYPES, 2) if branch_of(pair[0]) != branch_of(pair[1])]


def declared(schema, known, wrappers=None):
    """Defines each name once. With `wrappers`, each branch is a record of its own, which has the same bytes, and logical types are raw."""
    if isinstance(schema, list):
        branches = [declared(each, known, wrappers) for each in schema]
        return branches if wrappers is None else [record(f"W{next(wrappers)}", **{f"b{at}": each}) for at, each in enumerate(branches)]
    if isinstance(schema, str):
        return schema
    if schema.get("name") in known:
        return schema["name"]
    known.add(schema.get("name", 0))
    result = {key: each for key, each in schema.items() if wrappers is None or key != "logicalType"}
    for key in {"items", "values"} & result.keys():
        result[key] = declared(result[key], known, wrappers)
    if "fields" in result:
        result["fields"] = [{**each, "type": declared(each["type"], known, wrappers)} for each in result["fields"]]
    return result


def avro_bytes(schema, value):
    output = io.BytesIO()
    fastavro.schemaless_writer(output, schema, value)
    return output.getvalue()


def avro_value(rng, schema):
    if isinstance(schema, list):
        at = rng.randrange(len(schema))
        return {f"b{at}": avro_value(rng, schema[at])}
    kind, name = kind_of(schema), "" if isinstance(schema, str) else schema.get("logicalType", "")
    if "decimal" in name:
        number = integer(rng, 64)
        unscaled = number.to_bytes(schema.get("size", (number + (number < 0)).bit_length() // 8 + 1), signed=True)
        return unscaled if name == "decimal" else avro_bytes("bytes", unscaled) + avro_bytes("int", rng.randint(-3, 25))
    if (name, kind) == ("uuid", "string"):
        return str(uuid.UUID(int=rng.getrandbits(128)))
    if "timestamp" in name and rng.random() < 0.6:
        return rng.randint(-(10**9), 4 * 10**9) * {"is": 10**3, "os": 10**6}[name[-2:]] + rng.randrange(1000)
    if name == "date" and rng.random() < 0.6:
        return rng.choice([20485, rng.randint(-719162, 2932896)])
    count = range(rng.choice([0, 1, 1, 1, 3]))
    return {
        "null": lambda: None, "boolean": lambda: rng.random() < 0.5, "int": lambda: integer(rng, 32), "long": lambda: integer(rng, 64),
        "float": lambda: floating(rng, "f"), "double": lambda: floating(rng, "d"), "string": lambda: rng.choice(TEXTS),
        "bytes": lambda: rng.choice([b"", b"i\xb7\x1d", rng.randbytes(rng.randrange(9))]),
        "fixed": lambda: rng.choice([b"i\xb7\x1d" * 6, rng.randbytes(18)])[: schema["size"]],
        "enum": lambda: rng.choice(schema["symbols"]),
        "array": lambda: [avro_value(rng, schema["items"]) for _ in count],
        "map": lambda: {rng.choice(KEYS): avro_value(rng, schema["values"]) for _ in count},
        "record": lambda: {each["name"]: avro_value(rng, each["type"]) for each in schema["fields"]},
    }[kind]()


def random_union(rng, depth):
    branches = rng.sample(AVRO_TYPES, rng.randint(1, 6))
    if depth > 0:
        inner = lambda: random_union(rng, depth - 1)
        branches += [record(f"x.N{rng.getrandbits(48)}", n=inner()) for _ in range(rng.randrange(3))]
        branches += rng.sample([{"type": "map", "values": inner()}, {"type": "array", "items": inner()}], rng.randrange(3))
    return list({branch_of(each): each for each in branches}.values())


def comparable(value):
    """Tells -0.0 from 0.0, and takes NaN for equal to itself."""
    if isinstance(value, dict):
        return {key: comparable(each) for key, each in value.items()}
    return [comparable(each) for each in value] if isinstance(value, list) else repr(value)


def avro_cases(rng):
    types = [*AVRO_TYPES, *(rng.sample(pair, 2) for pair in PAIRS), *(random_union(rng, 2) for _ in range(40))]
    for some in itertools.batched(types, 80):
        schema = record("x.Top", edit="string", **{f"f{at}": each for at, each in enumerate(some)})
        oracle = fastavro.parse_schema(declared(schema, set(), itertools.count()))
        read = lambda payload, oracle=oracle: comparable(fastavro.schemaless_reader(io.BytesIO(payload), oracle))
        values = [avro_value(rng, schema) for _ in range(RECORDS_PER_SCHEMA)]
        pairs = [[avro_bytes(oracle, {**value, "edit": text}) for text in ("before", "after")] for value in values]
        yield json.dumps(declared(schema, set())), pairs, read


def check_logical_text(rng, topic):
    """Python reads the printed text as the value that fastavro reads from the bytes."""
    moment = lambda: datetime.datetime(1, 1, 2) + datetime.timedelta(microseconds=rng.randrange(315_000_000_000_000_000))
    in_ms = lambda time: time.replace(microsecond=time.microsecond // 1000 * 1000)
    in_utc = lambda: moment().replace(tzinfo=datetime.UTC)
    makers = [
        (logical("date", "int"), lambda: moment().date()),
        (logical("time-millis", "int"), lambda: in_ms(moment().time())), (logical("time-micros", "long"), lambda: moment().time()),
        (logical("timestamp-millis", "long"), lambda: in_ms(in_utc())), (logical("timestamp-micros", "long"), in_utc),
        (logical("local-timestamp-millis", "long"), lambda: in_ms(moment())), (logical("local-timestamp-micros", "long"), moment),
        (logical("decimal", "bytes", precision=25, scale=3), lambda: decimal.Decimal(integer(rng, 64)).scaleb(-3)),
    ]
    schema = record("Times", **{f"f{at}": each for at, (each, _) in enumerate(makers)})
    prefix = struct.pack(">bi", 0, register(f"{topic}-times", "AVRO", json.dumps(schema)))
    payloads = [avro_bytes(schema, {f"f{at}": make() for at, (_, make) in enumerate(makers)}) for _ in range(100)]
    produce(topic, [prefix + each for each in payloads])
    for payload, line in zip(payloads, ottla("consume", topic).splitlines(), strict=True):
        for name, value in fastavro.schemaless_reader(io.BytesIO(payload), schema).items():
            parse = getattr(type(value), "fromisoformat", decimal.Decimal)
            assert parse(json.loads(line)[name]) == value, f"{name} is {value}: {line}"


# Protobuf

Field = descriptor_pb2.FieldDescriptorProto
SCALARS = "double float int32 int64 uint32 uint64 sint32 sint64 fixed32 fixed64 sfixed32 sfixed64 bool string bytes".split()
WELL_KNOWN = [any_pb2, duration_pb2, field_mask_pb2, struct_pb2, timestamp_pb2, wrappers_pb2]
MESSAGES = ["x.First", "x.Second", *(each.full_name for file in WELL_KNOWN for each in file.DESCRIPTOR.message_types_by_name.values())]
FIRST_UNKNOWN = 100


def add_field(message, name, number, kind, **more):
    named = {"type_name": f".{kind}", "type": Field.TYPE_ENUM if kind.endswith(("Kind", "NullValue")) else Field.TYPE_MESSAGE}
    types = {"type": getattr(Field, f"TYPE_{kind.upper()}")} if kind in SCALARS else named
    message.field.add(name=name, number=number, **{"label": Field.LABEL_OPTIONAL, **types, **more})


def proto_file(seed, syntax, is_newer):
    """The writer has a newer schema, with further fields, a further enum value and a further payload."""
    file = descriptor_pb2.FileDescriptorProto(name="x.proto", package="x", syntax=syntax, dependency=[each.DESCRIPTOR.name for each in WELL_KNOWN])
    kind = file.enum_type.add(name="Kind")
    for number, name in enumerate(["NONE", "SOME", "NEWER"][: 2 + is_newer]):
        kind.value.add(name=name, number=number)
    for name in ["First", "Second", "Foreign"][: 2 + is_newer]:
        rng, message = random.Random(f"{seed} {name}"), file.message_type.add(name=name)
        add_field(message, "edit", 1, "string")
        message.oneof_decl.add(name="choice")
        for number in [*range(2, 30), *(range(FIRST_UNKNOWN, FIRST_UNKNOWN + 3) if is_newer else [])]:
            kind = rng.choice([*SCALARS, *MESSAGES, "x.Kind", "x.Kind", "google.protobuf.NullValue", *["google.protobuf.Any"] * 4])
            shape = "oneof" if number < 6 else rng.choice(["single", "single", "list", "map"])
            # With a closed enum, the place of an unknown value in its list is lost in Google's Protobuf too.
            if shape == "single" or (syntax, kind) == ("proto2", "x.Kind") and shape != "oneof":
                add_field(message, f"my_f{number}", number, kind)
            elif shape == "oneof":
                add_field(message, f"my_f{number}", number, kind, oneof_index=0)
            elif shape == "list":
                add_field(message, f"my_f{number}", number, kind, label=Field.LABEL_REPEATED)
            else:
                entry = message.nested_type.add(name=f"MyF{number}Entry", options={"map_entry": True})
                add_field(entry, "key", 1, rng.choice([*SCALARS[2:-1], *["string"] * 5]))
                add_field(entry, "value", 2, kind)
                add_field(message, f"my_f{number}", number, f"x.{name}.{entry.name}", label=Field.LABEL_REPEATED)
    return file


def scalar_value(rng, field):
    if field.enum_type:
        return rng.choice(field.enum_type.values).number
    kind = Field.Type.Name(field.type)[5:].lower()
    if kind[-2:] in ("32", "64"):
        return integer(rng, int(kind[-2:]), not kind.startswith(("u", "fixed")))
    if kind in ("float", "double"):
        return floating(rng, kind[0])
    return {"bool": rng.random() < 0.5, "string": rng.choice(TEXTS + KEYS), "bytes": rng.randbytes(rng.randrange(4))}[kind]


def fill(rng, message, depth, new):
    message.SetInParent()
    name = message.DESCRIPTOR.full_name
    if name == "google.protobuf.Any":
        payload = fill(rng, new(rng.choice([*MESSAGES, "x.Foreign", "x.First", "x.Second"])), depth - 1, new) if depth >= 0 else None
        if payload is not None:
            message.Pack(payload)
        return message
    if name.endswith(("Timestamp", "Duration")) and rng.random() < 0.8:
        message.seconds, message.nanos = rng.randrange(4 * 10**9), rng.choice([0, 10**6, rng.randrange(10**9)])
        return message
    for field in message.DESCRIPTOR.fields:
        is_map = field.message_type is not None and field.message_type.GetOptions().map_entry
        single = field.message_type.fields_by_name["value"] if is_map else field
        if rng.random() < 0.4 or (single.message_type and depth <= 0):
            continue
        target = getattr(message, field.name)
        for _ in range(rng.randrange(3) if field.is_repeated else 1):
            key = scalar_value(rng, field.message_type.fields_by_name["key"]) if is_map else None
            if single.message_type:
                fill(rng, target[key] if is_map else target.add() if field.is_repeated else target, depth - 1, new)
            elif is_map:
                target[key] = scalar_value(rng, single)
            elif field.is_repeated:
                target.append(scalar_value(rng, single))
            else:
                setattr(message, field.name, scalar_value(rng, single))
    return message


def fields_of(value, new):
    """The fields that are set, with the payloads unpacked."""
    if hasattr(value, "ListFields"):
        if value.DESCRIPTOR.full_name == "google.protobuf.Any" and value.type_url:
            return [value.type_url, fields_of(new(value.TypeName()).FromString(value.value), new)]
        return {field.name: fields_of(each, new) for field, each in value.ListFields()}
    if hasattr(value, "keys"):
        return {key: fields_of(value[key], new) for key in value}
    return [fields_of(each, new) for each in value] if hasattr(value, "append") else repr(value)


def protobuf_cases(rng):
    for syntax in ["proto3", "proto3", "proto2"]:
        seed, pool = rng.random(), descriptor_pool.DescriptorPool()
        for each in WELL_KNOWN:
            pool.AddSerializedFile(each.DESCRIPTOR.serialized_pb)
        pool.Add(proto_file(seed, syntax, True))
        new = lambda name, pool=pool: message_factory.GetMessageClass(pool.FindMessageTypeByName(name))()
        indexes = {"x.First": b"\0", "x.Second": b"\2\2"}
        pairs = []
        for name in rng.choices(list(indexes), k=RECORDS_PER_SCHEMA):
            message = fill(rng, new(name), 3, new)
            pairs.append([setattr(message, "edit", text) or indexes[name] + message.SerializeToString() for text in ("before", "after")])

        def read(payload, new=new):
            name = "x.First" if payload[0] == 0 else "x.Second"
            return {name: fields_of(new(name).FromString(payload[len(indexes[name]) :]), new)}

        yield base64.b64encode(proto_file(seed, syntax, False).SerializeToString()).decode(), pairs, read


# JSON Schema

def json_cases(rng):
    literals = {
        "null": ["null"], "boolean": ["true"], "integer": ["0", "9223372036854775807", "-9223372036854775808", "18446744073709551615"],
        "number": ["20.0", "-0.0", "1e2", "0.10000000000000000001", "1.50"], "string": [json.dumps(each) for each in [*TEXTS, "\ud83d"]],
        "array": ["[]", "[1.0,null]"], "object": [f"{{{json.dumps(key)}:1.0}}" for key in KEYS],
    }
    unions = list(itertools.combinations(literals, 2))
    properties = {f"f{at}": rng.choice([{"type": pair}, {"anyOf": [{"type": each} for each in pair]}]) for at, pair in enumerate(unions)}
    texts = [",".join(f'"f{at}":{rng.choice(literals[rng.choice(pair)])}' for at, pair in enumerate(unions)) for _ in range(RECORDS_PER_SCHEMA)]
    pairs = [[f'{{"edit":"{edit}",{text}}}'.encode() for edit in ("before", "after")] for text in texts]
    read = lambda payload: json.loads(payload, parse_float=lambda text: ("float", text), parse_int=lambda text: ("int", text))
    yield json.dumps({"type": "object", "properties": properties}), pairs, read


# The ways through Ottla

def ottla(*args, text=""):
    result = subprocess.run([node, main, *args, "-b", servers, "--schema-registry", registry], input=text.encode(), capture_output=True)
    assert result.returncode == 0, result.stderr.decode()
    return result.stdout.decode()


producer = Producer({"bootstrap.servers": servers})
consumer = Consumer({"bootstrap.servers": servers, "group.id": "edits", "fetch.wait.max.ms": 10})


def produce(topic, values):
    for value in values:
        producer.produce(topic, value, partition=0)
    assert producer.flush(30) == 0


def values_from(topic, offset, count):
    consumer.assign([TopicPartition(topic, 0, offset)])
    return [each.value() for each in consumer.consume(count, 30)]


def edited(text):
    return text.replace('"edit":"before"', '"edit":"after"', 1)


def by_commands(topic):
    lines = ottla("consume", topic, "--json").split("\n")[:-1]
    ottla("produce", topic, "--json", text="\n".join(edited(re.sub(r',"valueBase64":"[^"]*"', "", each)) for each in lines))


def by_proxy(topic, ids, kind):
    media, plain = f"application/vnd.kafka.{kind}.v2+json", "application/vnd.kafka.v2+json"
    base = f"{proxy}/consumers/{topic}/instances/one"
    request(f"{proxy}/consumers/{topic}", {"name": "one", "format": kind, "auto.offset.reset": "earliest"}, plain)
    request(f"{base}/assignments", {"partitions": [{"topic": topic, "partition": 0}]}, plain)
    texts, deadline = [], time.monotonic() + 30
    while len(texts) < len(ids) and time.monotonic() < deadline:
        texts += re.findall(r'"key":null,"value":(.*?),"partition":0,"offset":\d+}', request(f"{base}/records?timeout=100", None, media))
    request(base, None, plain, "DELETE")
    for schema_id, group in itertools.groupby(zip(ids, texts, strict=True), lambda each: each[0]):
        records = ",".join(f'{{"partition":0,"value":{edited(text)}}}' for _, text in group)
        request(f"{proxy}/topics/{topic}", f'{{"value_schema_id":{schema_id},"records":[{records}]}}'.encode(), media)


def first_difference(wanted, found, path=""):
    if isinstance(wanted, dict) and isinstance(found, dict) and wanted.keys() == found.keys():
        return next(first_difference(wanted[key], found[key], f"{path}.{key}") for key in wanted if wanted[key] != found[key])
    if isinstance(wanted, list) and isinstance(found, list) and len(wanted) == len(found):
        return next(first_difference(one, other, f"{path}[]") for one, other in zip(wanted, found) if one != other)
    return f"{path} was {str(wanted)[:300]}, and is {str(found)[:300]}"


def check_edits(rng, topic, kind, cases, proxy_format):
    request(f"{registry}/config/{topic}-value", {"compatibility": "NONE"}, method="PUT")
    records = []
    for schema, pairs, read in cases(rng):
        schema_id = register(f"{topic}-value", kind, schema)
        records += [(schema_id, *pair, read) for pair in pairs]
    produce(topic, [struct.pack(">bi", 0, schema_id) + before for schema_id, before, _, _ in records])
    ids = [each[0] for each in records]
    if proxy_format is None:
        by_commands(topic)
    else:
        by_proxy(topic, ids, proxy_format)
    for (schema_id, _, after, read), value in zip(records, values_from(topic, len(records), len(records)), strict=True):
        assert value[:5] == struct.pack(">bi", 0, schema_id)
        assert read(after) == read(value[5:]), f"schema {schema_id}: {first_difference(read(after), read(value[5:]))}"


def report(title, check):
    first, _, last = os.environ.get("OTTLA_EDIT_SEEDS", "1").partition("-")
    for seed in range(int(first), int(last or first) + 1):
        try:
            check(random.Random(seed), f"edits-{next(topics)}")
        except Exception as error:
            return print(json.dumps({"title": title, "error": f"seed {seed}: {error!r}"[:3000]}), flush=True)
    print(json.dumps({"title": title}), flush=True)


topics = itertools.count()
for kind, cases, name in [("AVRO", avro_cases, "avro"), ("PROTOBUF", protobuf_cases, "protobuf"), ("JSON", json_cases, "jsonschema")]:
    for way, proxy_format in [("consume and produce", None), ("the proxy", name)]:
        report(f"{kind}: an edit through {way} changes no other field", lambda rng, topic: check_edits(rng, topic, kind, cases, proxy_format))
report("logical types are printed as the values that fastavro reads", check_logical_text)
consumer.close()
