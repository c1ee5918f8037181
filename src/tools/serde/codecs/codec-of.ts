/** This module is bundled into a separate file: see scripts/bundles.mjs. */
import type { Codec, SchemaSource } from '../codec.ts';

/** Compilation takes milliseconds, and tests use the same schemas with many brokers. */
const compiled = new Map<string, Codec>();
const MAX_COMPILED = 200;

async function compile(source: SchemaSource): Promise<Codec> {
  switch (source.type) {
    case 'AVRO':
      return (await import('./avro.ts')).avroCodec(source);
    case 'PROTOBUF':
      return (await import('./protobuf.ts')).protobufCodec(source);
    case 'JSON':
      return (await import('./json-schema.ts')).jsonCodec(source);
    default:
      throw new Error('only AVRO, PROTOBUF and JSON are supported');
  }
}

export async function codecOf(source: SchemaSource): Promise<Codec> {
  const key = JSON.stringify([source.type, source.text, ...source.references]);
  try {
    const codec = compiled.get(key) ?? (await compile(source));
    if (compiled.size >= MAX_COMPILED) compiled.clear();
    compiled.set(key, codec);
    return codec;
  } catch (cause) {
    throw new Error(`a schema of type ${source.type} cannot be used: ${(cause as Error).message}`, { cause });
  }
}
