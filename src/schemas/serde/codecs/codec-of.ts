import { UnusableSchemaError, type Codec, type SchemaSource, type SchemaType } from '../codec.ts';

/** Compilation takes milliseconds, and tests use the same schemas with many brokers. */
const compiled = new Map<string, Codec>();
const MAX_COMPILED = 200;

export async function compilerOf(type: SchemaType): Promise<(source: SchemaSource) => Codec> {
  switch (type) {
    case 'AVRO':
      return (await import('./avro.ts')).avroCodec;
    case 'PROTOBUF':
      return (await import('./protobuf.ts')).protobufCodec;
    case 'JSON':
      return (await import('./json-schema/json-codec.ts')).jsonCodec;
    default:
      throw new Error('only AVRO, PROTOBUF and JSON are supported');
  }
}

export async function codecOf(source: SchemaSource): Promise<Codec> {
  const key = JSON.stringify([source.type, source.text, source.bare, ...source.references]);
  try {
    const codec = compiled.get(key) ?? (await compilerOf(source.type))(source);
    if (compiled.size >= MAX_COMPILED) compiled.clear();
    compiled.set(key, codec);
    return codec;
  } catch (cause) {
    throw new UnusableSchemaError(`a schema of type ${source.type} cannot be used: ${(cause as Error).message}`, {
      cause,
    });
  }
}
