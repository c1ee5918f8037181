/** Checks whether a schema is compatible with the versions of its subject. The messages are those of Confluent's registry. */
import type { Config } from './records.ts';
import { storedSource, type SchemaParser } from './schema-parser.ts';
import type { SchemaSource } from './schema-process/index.ts';
import type { RegistryState, Version } from './state.ts';

/** The metadata property with the comma-separated names of reserved fields. */
const RESERVED_PROPERTY = 'confluent:reserved';
/** Characters of an old schema that a message contains at most. */
const MAX_SHOWN = 10 * 1024;

export interface ComparisonContext {
  readonly state: RegistryState;
  readonly parser: SchemaParser;
  readonly config: Config;
}

export interface Candidate {
  readonly source: SchemaSource;
  readonly metadata: Version['metadata'];
}

/**
 * Messages about all incompatibilities; empty if there are none.
 * @param versions earlier versions, the oldest first
 */
export async function incompatibilities(
  candidate: Candidate,
  versions: readonly Version[],
  scope: ComparisonContext,
): Promise<string[]> {
  const { config, parser } = scope;
  const level = (config.compatibilityLevel ?? 'BACKWARD').toUpperCase();
  const messages = [
    ...(config.validateFields === true ? await reservedFields(candidate, versions.at(-1), parser) : []),
    ...(level === 'NONE' ? [] : await differences(candidate, versions, level, scope)),
  ];
  return messages.length === 0
    ? []
    : [...messages, `{validateFields: '${config.validateFields === true}', compatibility: '${level}'}`];
}

/** Messages about reserved fields that the new schema defines or no longer reserves. */
async function reservedFields(
  { metadata, source }: Candidate,
  latest: Version | undefined,
  parser: SchemaParser,
): Promise<string[]> {
  const reserved = (of: Version['metadata']): string[] =>
    (of?.properties?.[RESERVED_PROPERTY] ?? '')
      .split(',')
      .map((name) => name.trim())
      .filter((name) => name !== '');
  const own = new Set(reserved(metadata));
  const defined = await parser.run('fieldsAmong', source, [...own]);
  return [
    ...reserved(latest?.metadata)
      .filter((name) => !own.has(name))
      .map(
        (name) =>
          `The new schema has reserved field ${name} removed from its metadata which is present in the old schema's metadata.`,
      ),
    ...defined.map((name) => `The new schema has field that conflicts with the reserved field ${name}.`),
  ];
}

/** Messages about the newest compared version with which the schema is incompatible. */
async function differences(
  candidate: Candidate,
  versions: readonly Version[],
  level: string,
  scope: ComparisonContext,
): Promise<string[]> {
  const newestFirst = versions.filter((version) => isInGroup(candidate, version, scope.config)).reverse();
  const compared = level.endsWith('_TRANSITIVE') ? newestFirst : newestFirst.slice(0, 1);
  for (const version of compared) {
    const messages = await compare(candidate, version, level.replace('_TRANSITIVE', ''), scope);
    if (messages.length > 0) return messages;
  }
  return [];
}

/** With `compatibilityGroup` only versions with the same value of that metadata property are compared. */
function isInGroup({ metadata }: Candidate, version: Version, { compatibilityGroup }: Config): boolean {
  if (!compatibilityGroup) return true;
  return metadata?.properties?.[compatibilityGroup] === version.metadata?.properties?.[compatibilityGroup];
}

async function compare(
  { source }: Candidate,
  version: Version,
  level: string,
  { config, parser, state }: ComparisonContext,
): Promise<string[]> {
  if (source.schemaType !== version.schemaType) return ['Incompatible because of different schema type'];
  const policy = config.compatibilityPolicy?.toUpperCase() === 'LENIENT' ? 'LENIENT' : 'STRICT';
  const old = storedSource(version, state);
  const forward =
    level === 'BACKWARD' ? [] : named(await parser.run('incompatibilities', old, source, policy), 'old', 'new');
  const backward =
    level === 'FORWARD' ? [] : named(await parser.run('incompatibilities', source, old, policy), 'new', 'old');
  // With FULL, Confluent shows the old schema only if the new one cannot read its data.
  if ((level === 'FORWARD' ? forward : backward).length === 0) return forward;
  const text = await parser.text(old);
  const shown = text.length <= MAX_SHOWN ? `'${text}'` : `<truncated> '${text.slice(0, MAX_SHOWN)}...'`;
  return [...forward, ...backward, `{oldSchemaVersion: ${version.version}}`, `{oldSchema: ${shown}}`];
}

/** Puts "new" and "old" in place of the first and second %s. */
const named = (messages: readonly string[], reader: string, writer: string): string[] =>
  messages.map((message) => message.replace('%s', reader).replace('%s', writer));
