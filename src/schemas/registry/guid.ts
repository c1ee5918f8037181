import { createHash, type Hash } from 'node:crypto';
import type { Random } from '../../base/index.ts';
import type { Metadata, Reference, Rule, RuleSet } from './records.ts';

/** The parts of a schema that determine its guid. */
export interface SchemaContent {
  readonly schema: string;
  readonly references: readonly Reference[];
  readonly metadata?: Metadata | null | undefined;
  readonly ruleSet?: RuleSet | null | undefined;
}

/** The guid of a schema: MD5 of its content, as a UUID (Confluent's Schema.updateHash). Equal schemas of a context share an id. */
export function guidOf({ schema, references, metadata, ruleSet }: SchemaContent): string {
  const hash = createHash('md5').update(schema);
  for (const { name, subject, version } of references) {
    const number = Buffer.alloc(4);
    number.writeInt32BE(version);
    hash.update(name).update(subject).update(number);
  }
  if (metadata) addMetadata(hash.update(PRESENT), metadata);
  if (ruleSet) addRuleSet(hash.update(PRESENT), ruleSet);
  return hash.digest('hex').replace(/(.{8})(.{4})(.{4})(.{4})(.{12})/, '$1-$2-$3-$4-$5');
}

const PRESENT = Buffer.from([1]);

/** Maps are hashed in the order of their keys. */
const sorted = <T>(map: Readonly<Record<string, T>> | null | undefined): [string, T][] =>
  Object.entries(map ?? {}).sort(([a], [b]) => (a < b ? -1 : 1));

function addMetadata(hash: Hash, { tags, properties, sensitive }: Metadata): void {
  for (const [key, values] of sorted(tags)) {
    hash.update(key);
    for (const value of [...values].sort()) hash.update(value);
  }
  for (const [key, value] of sorted(properties)) hash.update(key).update(value);
  for (const value of [...(sensitive ?? [])].sort()) hash.update(value);
}

function addRuleSet(hash: Hash, { migrationRules, domainRules, encodingRules, enableAt }: RuleSet): void {
  for (const rule of [...(migrationRules ?? []), ...(domainRules ?? []), ...(encodingRules ?? [])]) addRule(hash, rule);
  if (enableAt) hash.update(enableAt);
}

function addRule(hash: Hash, rule: Rule): void {
  const add = (text: string | null | undefined): void => void (text ? hash.update(text) : undefined);
  for (const text of [rule.name, rule.doc, rule.kind, rule.mode, rule.type]) add(text);
  for (const tag of [...(rule.tags ?? [])].sort()) hash.update(tag);
  for (const [key, value] of sorted(rule.params)) hash.update(key).update(value);
  for (const text of [rule.expr, rule.onSuccess, rule.onFailure]) add(text);
  if (rule.disabled === true) hash.update(PRESENT);
}

/** A random UUID in its usual text form. */
export function randomGuid(random: Random): string {
  const bytes = random.bytes(16);
  bytes[6] = ((bytes[6] ?? 0) & 0x0f) | 0x40;
  bytes[8] = ((bytes[8] ?? 0) & 0x3f) | 0x80;
  return bytes.toString('hex').replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
}
