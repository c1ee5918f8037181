import { isError, messageOf, Slots } from '../../../base/index.ts';
import { subjectPath, type RegistryClient, type RegistryRequestError } from '../../../services/serde/index.ts';
import type { Session } from '../../commands/index.ts';
import type { CompatibilityLevel, SchemaToRegister } from '../../target/index.ts';
import { configPath, levelAt } from '../files/schemas.ts';

const SUBJECTS_AT_ONCE = 8;
const DENIED = [401, 403];

interface Version extends Pick<SchemaToRegister, 'schemaType' | 'references'> {
  readonly id: number;
  readonly schema: string;
  readonly metadata?: object | null;
  readonly ruleSet?: object | null;
}

/** A cluster need not have a registry, but one that was named must answer. */
export async function exportedSchemas(session: Session): Promise<Record<string, SchemaToRegister[]>> {
  const note = (text: string): void => session.output.note(text);
  const registry = await session.registry();
  let subjects: string[];
  try {
    subjects = await registry.request<string[]>('GET', '/subjects?subjectPrefix=:*:');
  } catch (error) {
    const isDenied = isError<RegistryRequestError>(error, 'RegistryRequestError') && DENIED.includes(error.status);
    if (isDenied || (await session.properties()).has('schema.registry.url')) throw error;
    note(`No schemas are exported: ${messageOf(error)}`);
    return {};
  }
  const level = await levelAt(registry, '/config');
  if (subjects.length > 0 && level !== undefined && level !== 'BACKWARD')
    note(`Left out: the registry's own compatibility level, ${level}. A start has BACKWARD for later versions.`);
  const slots = new Slots(SUBJECTS_AT_ONCE);
  const entries = subjects
    .sort()
    .map((subject) => slots.run(async () => [subject, await versionsOf(registry, subject, note)] as const));
  return Object.fromEntries(await Promise.all(entries));
}

async function versionsOf(
  registry: RegistryClient,
  subject: string,
  note: (text: string) => void,
): Promise<SchemaToRegister[]> {
  const path = `${subjectPath(subject)}/versions`;
  const compatibility = (await levelAt(registry, configPath(subject))) as CompatibilityLevel | undefined;
  const versions: SchemaToRegister[] = [];
  for (const version of await registry.request<number[]>('GET', path)) {
    const found = await registry.request<Version>('GET', `${path}/${version}`);
    const { id, schema, schemaType = 'AVRO', references = [] } = found;
    if (found.metadata ?? found.ruleSet) note(`Left out: the metadata and rules of version ${version} of ${subject}.`);
    versions.push({
      version,
      id,
      ...(versions.length === 0 && compatibility !== undefined && { compatibility }),
      ...(schemaType !== 'AVRO' && { schemaType }),
      ...(references.length > 0 && { references }),
      schema,
    });
  }
  return versions;
}
