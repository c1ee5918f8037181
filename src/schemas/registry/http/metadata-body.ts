/** Metadata and rules of request bodies, in the form in which Confluent's registry stores and returns them. */
import { metadataOf, ruleSetOf, sortedMap, sortedSet } from '../merging.ts';
import type { Metadata, Rule, RuleSet } from '../records.ts';
import { RegistryError } from '../registry-error.ts';
import { asObject, flagAt, listAt, nameAt, objectAt, textAt, textsAt, type Body } from './fields.ts';

const KINDS = ['TRANSFORM', 'CONDITION'] as const;
const MIGRATION_MODES = ['UPGRADE', 'DOWNGRADE', 'UPDOWN'] as const;
const DOMAIN_MODES = ['WRITE', 'READ', 'WRITEREAD'] as const;
const ENVIRONMENTS = ['ALL', 'CLIENT', 'GATEWAY', 'SERVER', 'NONE'] as const;
const MAX_NAME_LENGTH = 256;

export const metadataAt = (body: Body, name: string): Metadata | null | undefined =>
  objectAt(body, name, (metadata) =>
    metadataOf({
      tags:
        objectAt(metadata, 'tags', (tags) =>
          Object.fromEntries(Object.keys(tags).map((key) => [key, textsAt(tags, key) ?? []])),
        ) ?? null,
      properties: textsByKey(metadata, 'properties'),
      sensitive: textsAt(metadata, 'sensitive') ?? null,
    }),
  );

/** Throws RegistryError 42210 for rules that clients could not execute. */
export const ruleSetAt = (body: Body, name: string): RuleSet | null | undefined =>
  objectAt(body, name, (set) => {
    const rules = {
      migrationRules: listAt(set, 'migrationRules', rule) ?? [],
      domainRules: listAt(set, 'domainRules', rule) ?? [],
      encodingRules: listAt(set, 'encodingRules', rule) ?? [],
      enableAt: nameAt(set, 'enableAt', ENVIRONMENTS) ?? null,
    };
    const names = new Set<string>();
    check(rules.migrationRules, MIGRATION_MODES, 'Migration', names);
    check(rules.domainRules, DOMAIN_MODES, 'Domain', names);
    check(rules.encodingRules, DOMAIN_MODES, 'Encoding', names);
    return ruleSetOf(rules);
  });

function rule(element: unknown): Rule {
  const body = asObject(element);
  const text = (name: string): object => {
    const value = textAt(body, name);
    return value ? { [name]: value } : {};
  };
  const [tags, params] = [textsAt(body, 'tags') ?? [], textsByKey(body, 'params')];
  return {
    ...text('name'),
    ...text('doc'),
    kind: nameAt(body, 'kind', KINDS) ?? 'TRANSFORM',
    mode: nameAt(body, 'mode', [...MIGRATION_MODES, ...DOMAIN_MODES]) ?? 'WRITEREAD',
    ...text('type'),
    ...(tags.length > 0 && { tags: sortedSet(tags) }),
    ...(Object.keys(params).length > 0 && { params: sortedMap(params) }),
    ...text('expr'),
    ...text('onSuccess'),
    ...text('onFailure'),
    disabled: flagAt(body, 'disabled') ?? false,
  };
}

function check(rules: readonly Rule[], modes: readonly string[], kind: string, names: Set<string>): void {
  for (const { name = '', type, mode, onSuccess, onFailure } of rules) {
    const invalid = (message: string): RegistryError => new RegistryError(42210, message);
    if (names.has(name ?? '')) throw invalid(`Found rule with duplicate name '${name}'`);
    names.add(name ?? '');
    if (!name) throw invalid('Empty rule name');
    if (name.length > MAX_NAME_LENGTH) throw invalid('Rule name too long');
    if (!/^[\p{L}_]/u.test(name)) throw invalid(`Illegal initial character in rule name: ${name}`);
    if (!/^[\p{L}\p{Nd}_-]+$/u.test(name)) throw invalid(`Illegal character in rule name: ${name}`);
    if (!type) throw invalid('Missing rule type');
    const hasPairs = mode === 'WRITEREAD' || mode === 'UPDOWN';
    if (!hasPairs && [onSuccess, onFailure].some((action) => action?.includes(',')))
      throw invalid('Multiple actions only valid with WRITEREAD and UPDOWN');
    if (!modes.includes(mode ?? '')) throw invalid(`${kind} rules can only be ${modes.join(', ')}`);
  }
}

const textsByKey = (body: Body, name: string): Readonly<Record<string, string>> =>
  objectAt(body, name, (texts) =>
    Object.fromEntries(Object.keys(texts).map((key) => [key, textAt(texts, key) ?? ''])),
  ) ?? {};
