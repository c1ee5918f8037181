import { describe, expect, test } from '@jest/globals';
import { isProblem, type ParsedSchema } from '../schema-type.ts';
import { protobuf } from './index.ts';

function parsed(text: string, references: Readonly<Record<string, string>> = {}): ParsedSchema {
  const result = protobuf.parse(text, new Map(Object.entries(references)), true);
  if (isProblem(result)) throw new Error(result.problem);
  return result;
}

const proto3 = (...declarations: readonly string[]): string => `syntax = "proto3";\n\n${declarations.join('\n')}\n`;
const order = (...fields: readonly string[]): string => proto3(`message Order { ${fields.join(' ')} }`);

const SHOP = `// Comments are dropped.
syntax = "proto3";
package shop;
import public "shop/customer.proto";
import "google/protobuf/timestamp.proto";
enum State { OPEN = 0; reserved 5 to max; CLOSED = 1 [deprecated = true]; }
service Orders { rpc Watch(Order) returns (stream Order) { option deprecated = true; } }
extend google.protobuf.FieldOptions { string unit = 50000; }
message Order {
  message Item { int32 count = 2 [json_name = "n", (unit) = "pieces", deprecated = true]; map<string,string> notes = 1; }
  oneof payment { string card = 4; bool cash = 3; }
  repeated Item items = 2;
  reserved 8, 10 to 12, "old";
  google.protobuf.Timestamp created = 1;
}
option java_package = 'com.example';`;

describe('the stored text of a Protobuf schema', () => {
  test("has the order and white space of Confluent's registry", () => {
    expect(parsed(SHOP).text).toBe(`syntax = "proto3";
package shop;

import "google/protobuf/timestamp.proto";
import public "shop/customer.proto";

option java_package = "com.example";

message Order {
  reserved 8, 10 to 12, "old";

  repeated Item items = 2;
  google.protobuf.Timestamp created = 1;

  oneof payment {
    string card = 4;
    bool cash = 3;
  }

  message Item {
    int32 count = 2 [
      (unit) = "pieces",
      deprecated = true,
      json_name = "n"
    ];
    map<string, string> notes = 1;
  }
}
enum State {
  reserved 5 to max;
  OPEN = 0;
  CLOSED = 1 [deprecated = true];
}

extend google.protobuf.FieldOptions {
  string unit = 50000;
}

service Orders {
  rpc Watch (Order) returns (stream Order) {
    option deprecated = true;
  };
}
`);
  });

  test('is sorted and has absolute type names after normalization', () => {
    expect(parsed(SHOP).normalized().text).toBe(`syntax = "proto3";
package shop;

import "google/protobuf/timestamp.proto";
import public "shop/customer.proto";

option java_package = "com.example";

message Order {
  reserved 8;
  reserved 10 to 12;
  reserved "old";

  .google.protobuf.Timestamp created = 1;
  repeated .shop.Order.Item items = 2;

  oneof payment {
    bool cash = 3;
    string card = 4;
  }

  message Item {
    map<string, string> notes = 1;
    int32 count = 2 [
      deprecated = true,
      json_name = "n",
      (shop.unit) = "pieces"
    ];
  }
}
enum State {
  reserved 5 to max;
  OPEN = 0;
  CLOSED = 1 [deprecated = true];
}

extend .google.protobuf.FieldOptions {
  string unit = 50000;
}

service Orders {
  rpc Watch (.shop.Order) returns (stream .shop.Order) {
    option deprecated = true;
  };
}
`);
  });

  test('has labels, defaults, groups and extension ranges of proto2', () => {
    const text = `syntax = "proto2";

message Order {
  required int64 id = 1 [default = -1];
  optional string note = 2 [default = "a\\"b\\n"];

  repeated group Item = 3 {
    optional int32 count = 1;
  }

  extensions 100 to 199, 500;
}
`;
    expect(parsed(text).text).toBe(text);
  });

  test('has options with messages and lists as values', () => {
    const text = order(
      'string id = 1 [(confluent.field_meta) = { doc: "key" tags: ["PII"] params { key: "a" value: "1" } params: { key: "b" } }];',
    );
    expect(parsed(text).text).toBe(`syntax = "proto3";

message Order {
  string id = 1 [(confluent.field_meta) = {
    doc: "key",
    tags: [
      "PII"
    ],
    params: [
      {
        key: "a",
        value: "1"
      },
      {
        key: "b"
      }
    ]
  }];
}
`);
  });

  test('gets one value for an option that is set in parts, after normalization', () => {
    const inParts = 'option (confluent.message_meta).tags = "A"; option (confluent.message_meta).doc = "text";';
    const asOne = 'option (confluent.message_meta) = { doc: "text", tags: ["A"] };';
    expect(parsed(order(inParts)).normalized().text).toBe(parsed(order(asOne)).normalized().text);
  });

  test('has no custom options and extensions in the format "ignore_extensions"', () => {
    const text = parsed(SHOP).formatted('ignore_extensions');
    expect(text).not.toContain('unit');
    expect(text).toContain('deprecated = true');
  });
});

describe('the descriptor of a Protobuf schema', () => {
  test('is the format "serialized", and is accepted as a schema', () => {
    const schema = parsed(SHOP);
    const descriptor = schema.formatted('serialized');
    expect(Buffer.from(descriptor, 'base64').subarray(0, 15).toString('latin1')).toBe('\n\x07default\x12\x04shop');
    expect(parsed(descriptor).text).toContain('  repeated .shop.Order.Item items = 2;\n');
    expect(parsed(descriptor).text).toContain('message NotesEntry {\n      option map_entry = true;\n');
  });

  test('keeps everything that the normalized schema contains', () => {
    const meta = '[(confluent.field_meta) = { doc: "d", tags: ["PII"], params: { key: "scale", value: "2" } }]';
    const schema = parsed(
      order(`optional bytes total = 1 ${meta};`, 'map<int32, Order> parts = 2;', 'reserved 5 to 7;'),
    );
    expect(parsed(schema.formatted('serialized')).normalized().text).toBe(schema.normalized().text);
  });

  test('is accepted if the protocol compiler made it', () => {
    // protoc's descriptor of: syntax = "proto3"; message A { string b = 1; }, in a.proto
    const descriptor = Buffer.from('\n\x07a.proto"\x0e\n\x01A\x12\t\n\x01b\x18\x01 \x01(\tb\x06proto3', 'latin1');
    expect(parsed(descriptor.toString('base64')).text).toBe('syntax = "proto3";\n\nmessage A {\n  string b = 1;\n}\n');
  });
});

describe('a type', () => {
  test('of a reference is found by a name relative to the package', () => {
    const customer = 'syntax = "proto3"; package shop.people; message Customer {}';
    const text = 'syntax = "proto3"; package shop; message Order { people.Customer by = 1; }';
    const schema = parsed(text, { 'customer.proto': customer });
    expect(schema.normalized().text).toContain('  .shop.people.Customer by = 1;\n');
  });

  test.each(['google.protobuf.Any', 'google.type.Money', 'confluent.Meta', 'confluent.type.Decimal'])(
    '%s is known without a reference',
    (type) => {
      expect(parsed(order(`${type} value = 1;`)).normalized().text).toContain(`  .${type} value = 1;\n`);
    },
  );

  test('that is unknown is accepted in a stored schema', () => {
    expect(protobuf.parse(order('Unknown value = 1;'), new Map(), false)).not.toHaveProperty('problem');
  });
});

test.each([
  ['text of another language', '{"type":"string"}', 'Could not parse Protobuf - Syntax error in :1:1: expected a word'],
  ['a missing brace', 'syntax = "proto3"; message A {', 'Syntax error in :1:31: expected a word'],
  ['an unknown syntax', 'syntax = "proto4";', 'unexpected syntax: proto4'],
  ['a field without a label in proto2', 'message A { int32 b = 1; }', 'unexpected label: int32'],
  ['a required field in proto3', order('required int32 a = 1;'), "'required' label forbidden in proto3"],
  ['a number that is not an integer', order('int32 a = 1.5;'), 'expected an integer but was 1.5'],
  ['an unknown type', order('Unknown a = 1;'), 'Could not resolve type: Unknown'],
  ['a type that occurs twice', proto3('message A {}', 'enum A { X = 0; }'), 'A is already defined'],
  ['a map with floating-point keys', order('map<float, string> a = 1;'), 'map key must be non-byte'],
  ['nesting that would exhaust the stack', 'message A {'.repeat(100_000), 'nested more than 200 levels deep'],
])('%s is refused', (_what, text, problem) => {
  expect(protobuf.parse(text, new Map(), true)).toEqual({ problem: expect.stringContaining(problem) });
});

test.each([
  ['the number 0', order('int32 a = 0;'), 'Order.a: Field numbers must be positive integers.'],
  [
    'a number that occurs twice',
    order('int32 a = 1;', 'int32 b = 1;'),
    'Order.b: Field number 1 has already been used in "Order" by field "a".',
  ],
  ['a name that occurs twice', order('int32 a = 1;', 'int32 a = 2;'), '"a" is already defined in "Order".'],
  ['a field with the name of a type', order('message A {}', 'int32 A = 1;'), '"A" is already defined in "Order".'],
  ['an enum without values', proto3('enum E {}'), 'E: Enums must contain at least one value.'],
])('the field check reports %s', (_what, text, problem) => {
  expect(parsed(text).fieldProblem()).toContain(problem);
});

describe('tags', () => {
  const tag = (path: string, ...tags: readonly string[]) => ({ path, type: 'sr_field' as const, tags });
  const schema = parsed(
    proto3(
      'import "confluent/meta.proto";',
      'message Order {',
      '  string name = 1 [(confluent.field_meta).tags = "PII", (confluent.field_meta).doc = "Name"];',
      '  oneof payment { string card = 2 [(confluent.field_meta) = { tags: ["PCI", "PII"] }]; }',
      '  message Item { string text = 1; }',
      '}',
    ),
  );

  test('are options of messages and fields', () => {
    expect(schema.tags()).toEqual([tag('Order.card', 'PCI', 'PII'), tag('Order.name', 'PII')]);
  });

  test('are added and removed', () => {
    const changed = schema.withTags({
      added: [tag('Order.Item.text', 'TEXT'), { path: 'Order', type: 'sr_record', tags: ['ORDER'] }],
      removed: [tag('Order.name', 'PII'), tag('Order.payment.card', 'PCI')],
    });
    expect(parsed(changed as string).tags()).toEqual([
      { path: 'Order', type: 'sr_record', tags: ['ORDER'] },
      tag('Order.card', 'PII'),
      tag('Order.Item.text', 'TEXT'),
    ]);
    expect(changed).toContain('string name = 1 [(confluent.field_meta) = {\n    doc: "Name"\n  }];');
    expect(schema.withTags({ added: [tag('Order.none', 'X')], removed: [] })).toHaveProperty('problem');
  });
});

describe('a reader with the schema', () => {
  const id = 'int64 id = 1;';
  const proto2 = (...fields: readonly string[]): string => `syntax = "proto2"; message Order { ${fields.join(' ')} }`;
  const state = (...values: readonly string[]): string => proto3(`enum State { ${values.join(' ')} }`);
  const item = (...fields: readonly string[]): string => `message Item { ${fields.join(' ')} }`;

  test.each<[what: string, reader: string, writer: string]>([
    ['an added field', order(id, 'int32 x = 2;'), order(id)],
    ['a removed field', order(id), order(id, 'int32 x = 2;')],
    ['a renamed field', order('int64 key = 1;'), order(id)],
    ['an added message', proto3('message Order {}', item()), proto3('message Order {}')],
    ['messages in another order', proto3(item(), 'message Order {}'), proto3('message Order {}', item())],
    ['an added enum', proto3('message Order {}', 'enum E { A = 0; }'), proto3('message Order {}')],
    ['a removed enum', proto3('message Order {}'), proto3('message Order {}', 'enum E { A = 0; }')],
    ['other values of an enum', state('A = 0;', 'C = 2;'), state('B = 0;', 'D = 3;')],
    ['int64 as bool', order('bool id = 1;'), order(id)],
    ['an enum as int32', order('int32 x = 1;'), order('E x = 1; enum E { A = 0; }')],
    ['sint32 as sint64', order('sint64 x = 1;'), order('sint32 x = 1;')],
    ['bytes as string', order('string x = 1;'), order('bytes x = 1;')],
    ['fixed32 as sfixed32', order('sfixed32 x = 1;'), order('fixed32 x = 1;')],
    ['fixed64 as sfixed64', order('sfixed64 x = 1;'), order('fixed64 x = 1;')],
    ['an optional string as repeated', order('repeated string x = 1;'), order('optional string x = 1;')],
    ['an added oneof', order(id, 'oneof a { int32 x = 2; }'), order(id)],
    ['a removed oneof', order(id), order(id, 'oneof a { int32 x = 2; }')],
    [
      'a renamed oneof',
      order('oneof b { int64 id = 1; int32 x = 2; }'),
      order('oneof a { int64 id = 1; int32 x = 2; }'),
    ],
    ['a field added to a oneof', order('oneof a { int64 id = 1; int32 x = 2; }'), order('oneof a { int64 id = 1; }')],
    ['a field that leaves its oneof', order(id), order('oneof a { int64 id = 1; }')],
    ['a field that becomes a oneof', order('oneof a { int64 id = 1; }'), order(id)],
    ['a map as its entries', order('map<uint32, int64> x = 1;'), order('map<int64, int32> x = 1;')],
    ['a type that is written in another way', order('.Order x = 1;'), order('Order x = 1;')],
  ])('reads %s', (_what, reader, writer) => {
    expect(parsed(reader).incompatibilities(parsed(writer), 'STRICT')).toEqual([]);
  });

  test.each<[what: string, reader: string, writer: string, errorType: string, path: string]>([
    ['another package', 'package b; message A {}', 'package a; message A {}', 'PACKAGE_CHANGED', '#/'],
    ['a removed message', proto3(item()), proto3(item(), 'message Order {}'), 'MESSAGE_REMOVED', '#/Order'],
    ['a message as a number', order(id), order('Order id = 1;'), 'FIELD_KIND_CHANGED', '#/Order/1'],
    ['a number as a string', order('string id = 1;'), order(id), 'FIELD_SCALAR_KIND_CHANGED', '#/Order/1'],
    [
      'another message type',
      proto3(item(), 'message Order { Item x = 1; }'),
      proto3(item(), 'message Order { Order x = 1; }'),
      'FIELD_NAMED_TYPE_CHANGED',
      '#/Order/1',
    ],
    [
      'an optional number as repeated',
      order('repeated int64 id = 1;'),
      order('optional int64 id = 1;'),
      'FIELD_NUMERIC_LABEL_CHANGED',
      '#/Order/1',
    ],
    ['an added required field', proto2('required int32 x = 2;'), proto2(), 'REQUIRED_FIELD_ADDED', '#/Order/2'],
    ['a removed required field', proto2(), proto2('required int32 x = 2;'), 'REQUIRED_FIELD_REMOVED', '#/Order/2'],
    [
      'a field removed from a oneof',
      order('oneof a { int64 id = 1; }'),
      order('oneof a { int64 id = 1; int32 x = 2; }'),
      'ONEOF_FIELD_REMOVED',
      '#/Order/a/2',
    ],
    [
      'fields moved into one oneof',
      order('oneof a { int64 id = 1; int32 x = 2; }'),
      order(id, 'int32 x = 2;'),
      'MULTIPLE_FIELDS_MOVED_TO_ONEOF',
      '#/Order/a',
    ],
    [
      'a field moved into an existing oneof',
      order('oneof a { int64 id = 1; int32 x = 2; }'),
      order(id, 'oneof a { int32 x = 2; }'),
      'FIELD_MOVED_TO_EXISTING_ONEOF',
      '#/Order/a',
    ],
    [
      'another kind of map values',
      order('map<string, string> x = 1;'),
      order('map<string, int32> x = 1;'),
      'FIELD_SCALAR_KIND_CHANGED',
      '#/Order/1',
    ],
  ])('does not read %s', (_what, reader, writer, errorType, path) => {
    const [message, ...others] = parsed(reader).incompatibilities(parsed(writer), 'STRICT');
    expect(others).toEqual([]);
    expect(message).toContain(`errorType:"${errorType}"`);
    expect(message).toContain(`'${path}'`);
  });

  test('compares the types of references by their content', () => {
    const text = 'syntax = "proto3"; message Order { Item item = 1; }';
    const withItem = (...fields: readonly string[]): ParsedSchema =>
      parsed(text, { 'item.proto': `syntax = "proto3"; ${item(...fields)}` });
    expect(withItem(id, 'int32 x = 2;').incompatibilities(withItem(id), 'STRICT')).toEqual([]);
    expect(withItem('string id = 1;').incompatibilities(withItem(id), 'STRICT')).toEqual([
      expect.stringContaining("SCALAR field at path '#/Item/1'"),
      expect.stringContaining("MESSAGE field at path '#/Order/1'"),
    ]);
  });
});

describe('the stored text means the same to protoc', () => {
  const edition = (text: string): string => `\ufeffedition = "2024"; package a . b; message M {} ${text}`;

  test.each([
    ['message N { a.b\n  .M m = 1; }', '  a.b.M m = 1;'],
    ['message N { repeated .a. /* c */ b .M m = 1; }', 'repeated .a.b.M m = 1;'],
    ['message N { map<string, b\n.M> m = 1; }', 'map<string, b.M>'],
    ['message N { oneof o { b\n.M m = 1; } }', ' b.M m = 1;'],
    ['service S { rpc R(stream .a .b.M) returns (b .M); }', '(stream .a.b.M) returns (b.M)'],
    ['extend b .M { int32 n = 010; }', 'extend b.M {\n  int32 n = 8;'],
    ['option features.(pb .cpp).string_type = VIEW;', 'option features.(pb.cpp).string_type = VIEW;'],
    ['option (x).(y) = { z < n: - 1e+10 > };', '(x).(y) = {\n  z: {\n    n: -1e+10'],
    ['message local { local enum = 1; }', 'local enum = 1;'],
  ])('%j', (text, printed) => {
    expect(parsed(edition(text)).text).toContain(printed);
  });

  test.each([
    ['message N { reserved old; int32 n = 1; }', 'reserved old;\n\n  int32 n = 1;'],
    ['export message N { local enum E { A = 0; } }', 'export message N {\n  local enum E {'],
    ['enum E { A = 0; reserved 5 to 600000000; }', '5 to 600000000;'],
    [
      'import option "x.proto"; import weak "google/type/date.proto";',
      'weak "google/type/date.proto";\nimport option "x',
    ],
    ['message N { bytes b = 1 [default = "\\xff\\0 \\u00e9\\303\\251"]; }', '"\\377\\000 éé"'],
  ])('%j, also through its descriptor', (text, printed) => {
    const schema = parsed(edition(text));
    expect(schema.text).toContain(printed);
    expect(parsed(schema.formatted('serialized')).text).toContain(printed);
  });
});
