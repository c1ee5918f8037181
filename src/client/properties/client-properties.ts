import type { FileSystem } from '../../base/index.ts';
import { readPropertiesFile, resolveVariables, type Properties } from '../../config/index.ts';
import { inJavaSpelling, isForLibrdkafka, readFile } from './librdkafka.ts';
import { ClientPropertiesError } from './values.ts';

export interface PropertySources {
  readonly fs: FileSystem;
  readonly environment: Readonly<Record<string, string | undefined>>;
}

/**
 * Reads a file for Java's clients or for librdkafka, for `mergeLayers`. It keeps its spelling, because another layer can have the rest
 * of a setting, and its variables, which stand for secrets. Throws ClientPropertiesError.
 */
export function readPropertiesLayer(path: string, fs: FileSystem): Properties {
  const content = readFile(fs, path);
  const literal = readPropertiesFile(content, { hasEscapes: false });
  const file = literal && isForLibrdkafka(tidied(literal.properties)) ? literal : readPropertiesFile(content);
  if (file === undefined || /^[{[<]/.test([...file.properties.keys()][0] ?? ''))
    throw new ClientPropertiesError(`${path} is not a properties file: expected lines such as security.protocol=SSL`);
  return tidied(file.properties);
}

/** Returns the properties in Java's spelling, with the variables of config providers replaced. Throws ClientPropertiesError. */
export function clientProperties(given: Properties, sources: PropertySources): Properties {
  const { properties, problems } = resolveVariables(tidied(given), sources);
  if (problems[0] !== undefined) throw new ClientPropertiesError(problems[0].message);
  return inJavaSpelling(tidied(properties), sources.fs);
}

/** Names count in any letter case, except those that users give to their config providers. */
export const tidied = (properties: Iterable<readonly [string, string]>): Properties =>
  new Map(
    [...properties].map(([name, value]) => [
      name.trim().startsWith('config.providers.') ? name.trim() : name.trim().toLowerCase(),
      value.trim(),
    ]),
  );
