import type { FileSystem } from '../../base/index.ts';
import { readPropertiesFile, resolveVariables, type Properties } from '../../config/index.ts';
import { inJavaSpelling, isForLibrdkafka, readFile } from './librdkafka.ts';
import { ClientPropertiesError } from './values.ts';

export interface PropertySources {
  readonly fs: FileSystem;
  readonly environment: Readonly<Record<string, string | undefined>>;
}

/** Reads a file for Java's clients or for librdkafka, and returns it as `clientProperties` does. Throws ClientPropertiesError. */
export const readClientProperties = (path: string, sources: PropertySources): Properties =>
  inJavaSpelling(readPropertiesLayer(path, sources), sources.fs);

/** Reads a file in its own spelling, for `mergeLayers`: another layer can have the rest of a setting. Throws ClientPropertiesError. */
export function readPropertiesLayer(path: string, sources: PropertySources): Properties {
  const content = readFile(sources.fs, path);
  const literal = readPropertiesFile(content, { hasEscapes: false });
  const file = literal && isForLibrdkafka(tidied(literal.properties)) ? literal : readPropertiesFile(content);
  if (file === undefined || /^[{[<]/.test([...file.properties.keys()][0] ?? ''))
    throw new ClientPropertiesError(`${path} is not a properties file: expected lines such as security.protocol=SSL`);
  return resolved(file.properties, sources);
}

/** Returns the properties in Java's spelling, with the variables of config providers replaced. Throws ClientPropertiesError. */
export const clientProperties = (given: Properties, sources: PropertySources): Properties =>
  inJavaSpelling(resolved(given, sources), sources.fs);

function resolved(given: Properties, sources: PropertySources): Properties {
  const { properties, problems } = resolveVariables(given, sources);
  if (problems[0] !== undefined) throw new ClientPropertiesError(problems[0].message);
  return tidied(properties);
}

const tidied = (properties: Properties): Properties =>
  new Map([...properties].map(([name, value]) => [name.trim().toLowerCase(), value.trim()]));
