/** Makes the next version of a subject from an earlier one with other tags, metadata or rules. */
import { mergeRuleSets, ruleSetOf, withVersion } from './merging.ts';
import type { Metadata, Rule, RuleSet } from './records.ts';
import {
  registerNew,
  withChangedTags,
  type Change,
  type Registered,
  type RegistrationContext,
} from './registration.ts';
import type { SchemaTag } from './schemas/schema-type.ts';
import type { Version } from './state.ts';

export interface TagRequest {
  /** 0 for the next version. */
  readonly newVersion: number;
  readonly tagsToAdd: readonly SchemaTag[];
  readonly tagsToRemove: readonly SchemaTag[];
  /** Null keeps the metadata of the earlier version. */
  readonly metadata: Metadata | null;
  /** Null keeps the rules of the latest version. */
  readonly ruleSet: RuleSet | null;
  readonly rulesToMerge: RuleSet | null;
  readonly rulesToRemove: readonly string[] | null;
}

export async function changeTags(
  found: Version,
  request: TagRequest,
  scope: RegistrationContext,
): Promise<Change<Registered>> {
  const { subject, schemaType, references } = found;
  const { newVersion, tagsToAdd, tagsToRemove } = request;
  const next = {
    ...{
      schema: await withChangedTags(subject, found, { added: tagsToAdd, removed: tagsToRemove }, scope),
      schemaType,
      references,
    },
    ...{
      metadata: withVersion(request.metadata ?? found.metadata, newVersion),
      ruleSet: changedRules(found, request, scope),
    },
    ...{ version: newVersion, id: undefined, tagsToAdd: [], tagsToRemove: [], keepsTags: false },
  };
  return registerNew(subject, next, { normalize: false, force: false }, scope);
}

function changedRules({ subject }: Version, request: TagRequest, { state }: RegistrationContext): RuleSet | null {
  const { newVersion, ruleSet, rulesToMerge, rulesToRemove } = request;
  if (rulesToMerge === null && rulesToRemove === null) return ruleSet;
  const latest = newVersion === 0 ? state.latest(subject) : state.version(subject, newVersion - 1);
  const merged = mergeRuleSets(latest?.ruleSet, rulesToMerge);
  if (!merged) return null;
  const kept = (rules: readonly Rule[] | null | undefined): Rule[] =>
    (rules ?? []).filter(({ name }) => !rulesToRemove?.includes(name ?? ''));
  return ruleSetOf({
    ...merged,
    migrationRules: kept(merged.migrationRules),
    domainRules: kept(merged.domainRules),
    encodingRules: kept(merged.encodingRules),
  });
}
