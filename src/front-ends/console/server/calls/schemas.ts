import { compareNames } from '../../../../client/index.ts';
import {
  registeredSubject,
  latestVersions,
  decodedJson,
  RegistryRequestError,
  subjectPath,
} from '../../../../schemas/serde/index.ts';
import type { SchemaVersion, SubjectRow } from '../../api.ts';
import type { Handlers } from '../call.ts';
import { failureOf, Refusal } from '../refusal.ts';
import { avroSample, jsonSample } from '../samples.ts';
import type { Session } from '../session.ts';

interface Registered {
  readonly subject: string;
  readonly version: number;
  readonly id: number;
  readonly schema: string;
  readonly schemaType?: string;
  readonly references?: SchemaVersion['references'];
}

const rowOf = ({ subject: name, version, id, schemaType: type = 'AVRO' }: Registered): SubjectRow => ({
  name,
  type,
  version,
  id,
});

const refusal = (message: string): Error => new Refusal('invalid', message);
export const pathOf = (subject: string): string => subjectPath(subject, { refusal });

const configPathOf = (subject: string): string => subjectPath(subject, { below: 'config', refusal });

/** Rejects if that is unknown. */
async function hasSubject(session: Session, subject: string): Promise<boolean> {
  try {
    await (await session.registry()).request('GET', `${pathOf(subject)}/versions`);
    return true;
  } catch (error) {
    if (failureOf(error as Error).kind === 'missing') return false;
    throw error;
  }
}

/** The full name of `TOPIC-key` or `TOPIC-value`; undefined also without a registry. */
export async function topicSubject(session: Session, subject: string): Promise<string | undefined> {
  try {
    return await registeredSubject(await session.registry(), subject);
  } catch (error) {
    if (failureOf(error as Error).kind === 'missing') return undefined;
    throw error;
  }
}

/** JSON that the latest schema of a subject accepts; null if there is no such subject, or no sample was found. */
async function sampleOf(session: Session, subject: string): Promise<string | null> {
  const [registry, schemas] = [await session.registry(), session.schemas(new Set())];
  const versionOf = (name: string, version: number | string): Promise<Registered> =>
    registry.request('GET', `${pathOf(name)}/versions/${version}`);
  const registered = await topicSubject(session, subject);
  if (registered === undefined) return null;
  const { id, schema, schemaType = 'AVRO', references = [] } = await versionOf(registered, 'latest');
  const ofAvro = async (): Promise<unknown> => {
    const referenced = await Promise.all(references.map((each) => versionOf(each.subject, each.version)));
    return avroSample(
      JSON.parse(schema),
      referenced.map((each) => JSON.parse(each.schema) as unknown),
      session.actionClient.clock.now(),
    );
  };
  const attempts =
    schemaType === 'JSON'
      ? [false, true].map((isMinimal) => () => jsonSample(schema, isMinimal))
      : // A decoded Protobuf message has all its fields, with their defaults.
        [schemaType === 'AVRO' ? ofAvro : () => ({})];
  for (const attempt of attempts)
    try {
      const encode = await schemas.encoder({ id, usedIn: subject });
      const decoded = await schemas.decode(encode(await attempt()), undefined, subject);
      if (decoded !== undefined) return decodedJson(decoded);
    } catch {
      // The schema has a rule that the sample does not follow, such as a pattern.
    }
  return null;
}

export const schemaCalls: Handlers<
  'samples' | 'subjects' | 'subject' | 'schema' | 'registerSchema' | 'setCompatibility'
> = {
  async samples(session, { topic }) {
    return { key: await sampleOf(session, `${topic}-key`), value: await sampleOf(session, `${topic}-value`) };
  },

  async subjects(session) {
    const versions = await latestVersions(await session.registry());
    return [...versions.values()].map(rowOf).sort((one, other) => compareNames(one.name, other.name));
  },

  async subject(session, input) {
    const [registry, path] = [await session.registry(), pathOf(input.subject)];
    const versions = await registry.request<number[]>('GET', `${path}/versions`);
    const config = await registry
      .request<{ readonly compatibilityLevel?: string }>('GET', `${configPathOf(input.subject)}?defaultToGlobal=true`)
      .catch((error: unknown) => {
        if (!(error instanceof RegistryRequestError)) throw error;
      });
    return { versions, compatibility: config?.compatibilityLevel ?? null };
  },

  async schema(session, input) {
    const path = `${pathOf(input.subject)}/versions/${input.version}`;
    const registered = await (await session.registry()).request<Registered>('GET', path);
    return { ...rowOf(registered), text: registered.schema, references: registered.references ?? [] };
  },

  async registerSchema(session, input) {
    const registry = await session.registry();
    const versions = (): Promise<number[]> => registry.request('GET', `${pathOf(input.subject)}/versions`);
    const before = (await hasSubject(session, input.subject)) ? await versions() : [];
    if (input.isNew && before.length > 0)
      throw new Refusal(
        'invalid',
        `the subject ${input.subject} exists already; its page has a button for a new version`,
      );
    const schema = { schemaType: input.type, schema: input.text, references: input.references };
    const { id } = await registry
      .request<Registered>('POST', `${pathOf(input.subject)}/versions`, schema)
      .catch(async (error: Error) => {
        if (!(error instanceof RegistryRequestError) || error.status !== 409) throw error;
        // With FULL, a registry names the version only if the new schema cannot read its data.
        for (const version of error.message.includes('{oldSchemaVersion:') ? [] : before.toReversed()) {
          const path = `/compatibility${pathOf(input.subject)}/versions/${version}`;
          if (!(await registry.request<{ readonly is_compatible: boolean }>('POST', path, schema)).is_compatible)
            throw new Refusal('invalid', `${error.message} {oldSchemaVersion: ${version}}`);
        }
        throw error;
      });
    return { id, isRegistered: (await versions()).some((version) => !before.includes(version)) };
  },

  async setCompatibility(session, input) {
    await (
      await session.registry()
    ).request('PUT', configPathOf(input.subject), {
      compatibility: input.level,
    });
    return null;
  },
};
