/**
 * A Protobuf record names its message by the indexes that lead to it in the schema: their count and each index, as zigzag varints.
 * The count 0 stands for the first message (Confluent's MessageIndexes).
 */
import protobuf, { type Field, type NamespaceBase, type Reader, type ReflectionObject, type Type } from 'protobufjs';
import { MESSAGE_NAME } from '../annotated.ts';
import type { Codec, Normalize, SchemaSource } from '../codec.ts';
import { expandedSize, hasFields } from './objects.ts';
import { checkFields } from './protobuf-check.ts';
import { mayBeGroup, withGroupsAsMessages, withoutGroupsInOneofs } from './protobuf-groups.ts';
import { addImports } from './protobuf-imports.ts';
import { restoreMaps } from './protobuf-maps.ts';
import { normalizedMessage } from './protobuf-matches.ts';
import { nameOf, namingAdvice, withName, withoutName } from './protobuf-naming.ts';
import { fromBytes } from './protobuf-reading.ts';
import { toMessage } from './protobuf-writing.ts';

interface Message {
  readonly type: Type;
  readonly indexes: readonly number[];
  readonly normalize: Normalize;
}

/** Confluent's serializers do not count groups. */
function messagesIn(parent: NamespaceBase, path: readonly number[]): Message[] {
  return parent.nestedArray
    .filter((nested) => nested instanceof protobuf.Type)
    .filter((type) => (type as { readonly group?: boolean }).group !== true)
    .flatMap((type, i) => {
      const indexes = [...path, i];
      return [{ type, indexes, normalize: (part) => normalizedMessage(type, part) }, ...messagesIn(type, indexes)];
    });
}

function readIndexes(reader: Reader): readonly number[] {
  const count = reader.sint32();
  if (count < 0 || count > protobuf.util.recursionLimit) throw new Error(`the record has ${count} message indexes`);
  return count === 0 ? [0] : Array.from({ length: count }, () => reader.sint32());
}

function messageNamed(messages: readonly Message[], name: string | undefined): Message {
  const suffix = `.${name?.replace(/^\./, '') ?? ''}`;
  const exact = name === undefined ? messages[0] : messages.find(({ type }) => type.fullName === suffix);
  const [found, second] = exact === undefined ? messages.filter(({ type }) => type.fullName.endsWith(suffix)) : [exact];
  if (found !== undefined && second === undefined) return found;
  const names = messages.map(({ type }) => nameOf(type)).join(', ');
  throw new Error(
    name === undefined ? 'the schema has no message' : `the message must be one of ${names}, not ${name}`,
  );
}

const hasField = (parent: NamespaceBase, fits: (field: Field) => boolean): boolean =>
  (parent instanceof protobuf.Type && parent.fieldsArray.some(fits)) ||
  parent.nestedArray.some((nested) => nested instanceof protobuf.Namespace && hasField(nested, fits));

const membersOf = (object: ReflectionObject): ReflectionObject[] => [
  ...(object instanceof protobuf.Type ? object.fieldsArray : []),
  ...(object instanceof protobuf.Namespace ? object.nestedArray : []),
];

/** protobufjs computes a full name at each use, which takes a tenth of the time of a conversion. */
function fixFullNames(object: ReflectionObject): void {
  Object.defineProperty(object, 'fullName', { value: object.fullName, configurable: true });
  membersOf(object).forEach(fixFullNames);
}

const FIRST_TAG = 8;
const NEWER_SYNTAX = /^(syntax = "proto3"|edition = )/m;

export function protobufCodec({ text, references, bare }: SchemaSource): Codec {
  const parsed = protobuf.parse(withoutGroupsInOneofs(text), { keepCase: true });
  const { root, package: packageName, imports = [], weakImports = [] } = parsed;
  // Before the imports, which can add messages to the same package.
  const messages = messagesIn(packageName === undefined ? root : root.define(packageName), []);
  addImports(root, [...imports, ...weakImports], references);
  // Options extend messages of descriptor.proto, which the registry knows without an import.
  for (const extension of [...root.deferred]) extension.parent?.remove(extension);
  root.resolveAll();
  restoreMaps(root);
  root.resolveAll();
  fixFullNames(root);
  const bareMessage = bare && messageNamed(messages, bare.message);
  const mayHaveGroups =
    [text, ...references.values()].some((each) => !NEWER_SYNTAX.test(each)) && hasField(root, mayBeGroup);
  const size = expandedSize<ReflectionObject>(root, membersOf);
  const readable = (type: Type, bytes: Uint8Array): Uint8Array =>
    mayHaveGroups ? withGroupsAsMessages(type, bytes) : bytes;
  const byIndexes = new Map(messages.map((message) => [message.indexes.join(), message]));
  /** The message that a payload names, and its bytes. */
  const open = (payload: Buffer): readonly [Message, Buffer] => {
    if (bareMessage !== undefined) return [bareMessage, payload];
    // @kafkajs/confluent-schema-registry writes no indexes. The tag of a field is at least 8, which would be 4 levels of messages.
    const [first = FIRST_TAG] = payload;
    const hasIndexes = first < FIRST_TAG || messages.some(({ indexes }) => 2 * indexes.length === first);
    if (!hasIndexes) return [messageNamed(messages, undefined), payload];
    if (first === 0 && messages[0] !== undefined) return [messages[0], payload.subarray(1)];
    const reader = protobuf.Reader.create(payload);
    const indexes = readIndexes(reader).join();
    const message = byIndexes.get(indexes);
    if (message === undefined) throw new Error(`no message has the indexes ${indexes}`);
    return [message, payload.subarray(reader.pos)];
  };
  const byName = new Map<unknown, Message>(messages.map((message) => [nameOf(message.type), message]));
  const encode = ({ type, indexes }: Message, value: unknown): Uint8Array => {
    const writer = protobuf.Writer.create();
    if (bare === undefined)
      for (const number of type === messages[0]?.type ? [0] : [indexes.length, ...indexes]) writer.sint32(number);
    return type.encode(toMessage(type, value), writer).finish();
  };
  return {
    decode: (payload, isStandardJson) => {
      const [{ type, normalize }, bytes] = open(payload);
      const value = fromBytes(type, readable(type, bytes), isStandardJson === true ? 'standard' : 'plain');
      const first = bareMessage?.type ?? messages[0]?.type ?? type;
      const isLaterMessage = type !== first;
      return {
        value: isLaterMessage ? withName(type, value, first) : value,
        normalize,
        message: nameOf(type),
        isLaterMessage,
      };
    },
    checker: () => ({
      check: (payload) => {
        const [{ type }, given] = open(payload);
        const bytes = readable(type, given);
        if (!checkFields(type, bytes)) type.decode(bytes);
      },
      recordName: (payload) => nameOf(open(payload)[0].type),
      // Groups are copied at each level of nesting.
      maxSteps: (bytes) => (mayHaveGroups ? Infinity : bytes * size),
    }),
    encoder: (name) => {
      const usual = messageNamed(messages, name);
      return (value) => {
        const named = hasFields(value) ? byName.get(value[MESSAGE_NAME]) : undefined;
        if (named !== undefined && named !== usual && name !== undefined)
          throw new Error(`its ${MESSAGE_NAME} is ${nameOf(named.type)}, but the chosen message is ${name}`);
        if (named !== undefined) return encode(named, withoutName(named.type, value as object));
        try {
          return encode(usual, value);
        } catch (error) {
          if (name === undefined)
            (error as Error).message += namingAdvice(
              messages.map(({ type }) => type),
              value,
            );
          throw error;
        }
      };
    },
  };
}
