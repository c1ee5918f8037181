import type { Checker, Limit, SchemaSource } from './codec.ts';

/** Loads the library of the schema's type, and compiles the schema within `limit`. Rejects if the schema cannot be used. */
export async function checkerOf(source: SchemaSource, limit: Limit): Promise<Checker> {
  const { compilerOf } = await import('./codecs/codec-of.ts');
  const compile = await compilerOf(source.type);
  return limit(() => compile(source).checker());
}
