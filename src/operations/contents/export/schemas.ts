import { messageOf, Slots } from '../../../base/index.ts';
import { RegistryRequestError, type RegistryClient } from '../../../schemas/serde/index.ts';
import { readVersions, shortened, type SchemaVersion } from '../../clone/index.ts';
import type { CompatibilityLevel, SchemaToRegister } from '../../../contents-format/index.ts';
import { configPath, levelAt } from '../files/schemas.ts';

export interface SchemaSource {
  readonly registry: () => Promise<RegistryClient>;
  /** Otherwise the cluster may have none. */
  readonly isRegistryNamed: boolean;
  readonly note: (text: string) => void;
}

const SUBJECTS_AT_ONCE = 8;
const DENIED = [401, 403];

/** A cluster need not have a registry, but one that was named must answer. */
export async function exportedSchemas({ note, ...source }: SchemaSource): Promise<Record<string, SchemaToRegister[]>> {
  const registry = await source.registry();
  try {
    // Only a failure of this first request means that the cluster has no registry.
    await registry.request('GET', '/subjects');
  } catch (error) {
    const isDenied = error instanceof RegistryRequestError && DENIED.includes(error.status);
    if (isDenied)
      throw new Error(
        `the schema registry refuses this user: ${messageOf(error)}. Give its account with -X basic.auth.user.info=USER:PASSWORD`,
        { cause: error },
      );
    if (source.isRegistryNamed) throw new Error(`the schema registry: ${messageOf(error)}`, { cause: error });
    note(`No schemas are exported: ${messageOf(error)}`);
    return {};
  }
  const all = await readVersions(registry);
  const live = all.filter(({ deleted }) => !deleted);
  const deleted = all
    .filter((each) => each.deleted)
    .map(({ subject, version, id }) => `version ${version} of ${subject} (id ${id})`);
  if (deleted.length > 0) note(`Left out: the soft-deleted schemas ${shortened(deleted).join(', ')}.`);
  const level = await levelAt(registry, '/config');
  if (live.length > 0 && level !== undefined && level !== 'BACKWARD')
    note(`Left out: the registry's own compatibility level, ${level}. A start has BACKWARD for later versions.`);
  const slots = new Slots(SUBJECTS_AT_ONCE);
  const entries = [...Map.groupBy(live, ({ subject }) => subject)].map(async ([subject, versions]) => {
    const compatibility = await slots.run(() => levelAt(registry, configPath(subject)));
    return [subject, versions.map((each, at) => entryOf(each, at === 0 ? compatibility : undefined, note))] as const;
  });
  return Object.fromEntries(await Promise.all(entries));
}

function entryOf(found: SchemaVersion, level: string | undefined, note: (text: string) => void): SchemaToRegister {
  const { subject, version, id, schema, metadata, ruleSet } = found;
  const { schemaType = 'AVRO', references = [] } = found as Pick<SchemaToRegister, 'schemaType' | 'references'>;
  if (metadata ?? ruleSet) note(`Left out: the metadata and rules of version ${version} of ${subject}.`);
  return {
    version,
    id,
    ...(level !== undefined && { compatibility: level as CompatibilityLevel }),
    ...(schemaType !== 'AVRO' && { schemaType }),
    ...(references.length > 0 && { references }),
    schema,
  };
}
