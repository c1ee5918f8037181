/** Records with schemas, in Confluent's wire format. The library of a schema type is loaded on its first use. */
export { inFormOf, isAnnotated, isSameContent, plainOf, UNDECODED_BYTES } from './annotated.ts';
export { checkerOf } from './checker.ts';
export {
  UnusableSchemaError,
  isUndecided,
  schemaTypeOf,
  type Checker,
  type SchemaSource,
  type SchemaType,
} from './codec.ts';
export {
  compareNumbers,
  exactJson,
  isPlainObject,
  isSameNumber,
  mayBeJson,
  numberText,
  parseExactJson,
  parseJsonWith,
  parseJsonWithNumbersAsText,
  signedJson,
  tryExactJson,
} from './exact-json.ts';
export { compactJson, JsonScanner, membersOf } from './json-text.ts';
export {
  DEFAULT_SCHEMAS_TOPIC,
  httpTransport,
  idPath,
  latestVersions,
  type RegisteredVersion,
  RegistryClient,
  RegistryRequestError,
  subjectPath,
  type RegistryResponse,
  type RegistryTransport,
} from './registry-client.ts';
export { registryTls } from './registry-tls.ts';
export { bytesOfBase64 } from './scalars.ts';
export { hasSchemaId, PREFIX_BYTES, schemaHeaderOf, unframe, withoutOutdatedIds, type Part } from './schema-id.ts';
export {
  DecodeError,
  bareSerde,
  decodedJson,
  Serde,
  type BareSerde,
  type Decoded,
  type Encoder,
  type SchemaChoice,
} from './serde.ts';
export { checkedTime, nanosecondsOf } from './times.ts';
export { registeredSubject } from './topic-subject.ts';
