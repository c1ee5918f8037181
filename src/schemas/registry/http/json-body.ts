/** Reads the bodies of requests about schemas, configs and modes. */
import type { Config, Mode, Reference } from '../records.ts';
import type { SchemaRequest } from '../registration.ts';
import type { TagRequest } from '../tagging.ts';
import { RegistryError } from '../registry-error.ts';
import { SCHEMA_TYPE_NAMES, type SchemaTag } from '../schemas/schema-type.ts';
import {
  asObject,
  flagAt,
  listAt,
  malformed,
  nameAt,
  objectAt,
  textAt,
  textsAt,
  wholeAt,
  type Body,
} from './fields.ts';
import { metadataAt, ruleSetAt } from './metadata-body.ts';
import { COMPATIBILITY_LEVELS } from '../compatibility-levels.ts';

const MODES: readonly Mode[] = ['READWRITE', 'READONLY', 'READONLY_OVERRIDE', 'IMPORT', 'FORWARD'];
const POLICIES: readonly string[] = ['STRICT', 'LENIENT'];

export function schemaRequest(body: Body): SchemaRequest {
  const type = textAt(body, 'schemaType') ?? 'AVRO';
  const schemaType = SCHEMA_TYPE_NAMES.find((name) => name === type);
  if (schemaType === undefined) throw new RegistryError(42201, `Invalid schema type ${type}`);
  const id = wholeAt(body, 'id');
  return {
    schema: textAt(body, 'schema') ?? null,
    schemaType,
    references: listAt(body, 'references', reference) ?? [],
    metadata: metadataAt(body, 'metadata') ?? null,
    ruleSet: ruleSetAt(body, 'ruleSet') ?? null,
    version: wholeAt(body, 'version') ?? 0,
    id: id === undefined || id === null || id < 0 ? undefined : id,
    tagsToAdd: tagsAt(body, 'schemaTagsToAdd'),
    tagsToRemove: tagsAt(body, 'schemaTagsToRemove'),
    keepsTags: flagAt(body, 'propagateSchemaTags') ?? false,
  };
}

/** Changes to a version, which result in a new version. */
export function tagRequest(body: Body): TagRequest {
  const ruleSet = ruleSetAt(body, 'ruleSet') ?? null;
  const [rulesToMerge, rulesToRemove] = [ruleSetAt(body, 'rulesToMerge'), textsAt(body, 'rulesToRemove')];
  if (ruleSet && (rulesToMerge || rulesToRemove))
    throw new RegistryError(42210, 'ruleSet should be omitted if specifying rulesToMerge or rulesToRemove');
  return {
    newVersion: wholeAt(body, 'newVersion') ?? 0,
    tagsToAdd: tagsAt(body, 'tagsToAdd'),
    tagsToRemove: tagsAt(body, 'tagsToRemove'),
    metadata: metadataAt(body, 'metadata') ?? null,
    ruleSet,
    rulesToMerge: rulesToMerge ?? null,
    rulesToRemove: rulesToRemove ?? null,
  };
}

const tagsAt = (body: Body, name: string): readonly SchemaTag[] =>
  (listAt(body, name, asObject) ?? []).map((each) => {
    const entity = objectAt(each, 'schemaEntity', (found) => ({
      path: textAt(found, 'entityPath'),
      type: nameAt(found, 'entityType', ['sr_record', 'sr_field']) ?? 'sr_field',
    }));
    const tags = textsAt(each, 'tags');
    if (!entity?.path || !tags) throw malformed(`${name} needs a schemaEntity with an entityPath, and tags`);
    return { path: entity.path, type: entity.type, tags };
  });

/** Contains only the fields of the body; null removes a field from the config. */
export function configUpdate(body: Body): Config {
  const level = textAt(body, 'compatibility');
  if (level && !COMPATIBILITY_LEVELS.some((each) => each === level.toUpperCase()))
    throw new RegistryError(
      42203,
      'Invalid compatibility level. Valid values are none, backward, forward, full, backward_transitive, forward_transitive, and full_transitive',
    );
  const policy = textAt(body, 'compatibilityPolicy');
  const update = {
    alias: textAt(body, 'alias'),
    aliasForDeks: textAt(body, 'aliasForDeks'),
    normalize: flagAt(body, 'normalize'),
    validateFields: flagAt(body, 'validateFields'),
    validateNewSchemas: flagAt(body, 'validateNewSchemas'),
    validateRules: flagAt(body, 'validateRules'),
    compatibilityLevel: level && level.toUpperCase(),
    compatibilityPolicy: policy && (POLICIES.find((each) => each === policy.toUpperCase()) ?? null),
    compatibilityGroup: textAt(body, 'compatibilityGroup'),
    defaultMetadata: metadataAt(body, 'defaultMetadata'),
    overrideMetadata: metadataAt(body, 'overrideMetadata'),
    defaultRuleSet: ruleSetAt(body, 'defaultRuleSet'),
    overrideRuleSet: ruleSetAt(body, 'overrideRuleSet'),
  };
  return Object.fromEntries(Object.entries(update).filter(([, value]) => value !== undefined));
}

/** Null removes the mode. */
export function modeUpdate(body: Body): Mode | null {
  const text = textAt(body, 'mode');
  if (text === null) return null;
  const mode = MODES.find((each) => each === text?.toUpperCase());
  if (mode === undefined)
    throw new RegistryError(42204, 'Invalid mode. Valid values are READWRITE, READONLY, IMPORT and FORWARD.');
  return mode;
}

function reference(element: unknown): Reference {
  const body = asObject(element);
  const [name, subject, version] = [textAt(body, 'name'), textAt(body, 'subject'), wholeAt(body, 'version')];
  if (name === undefined || name === null || !subject || version === undefined || version === null)
    throw new RegistryError(42201, `Invalid reference: ${JSON.stringify(element)}`);
  return { name, subject, version };
}
