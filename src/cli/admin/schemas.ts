import { Command, InvalidArgumentError } from 'commander';
import { COMPATIBILITY_LEVELS } from '../../schemas/registry/index.ts';
import { messageOf } from '../../base/index.ts';
import {
  latestVersions,
  RegistryRequestError,
  schemaTypeOf,
  subjectPath,
  type RegisteredVersion as Version,
} from '../../schemas/serde/index.ts';
import { counted } from '../output/text.ts';
import { importOptions, withImports, type ImportOptions } from '../records/schema-files.ts';
import { defaultCommand, type Define } from '../session/action.ts';
import { oneOf, repeated, UsageError, wholeNumber } from '../session/arguments.ts';
import type { Session } from '../session/session.ts';

const TYPES = ['AVRO', 'PROTOBUF', 'JSON'] as const;
type SchemaType = (typeof TYPES)[number];

/** Error codes of the registry: the subject or the version is soft-deleted already. */
const SOFT_DELETED: readonly number[] = [40404, 40406];

export function schemasCommand(define: Define): Command {
  const schemas = new Command('schemas').description('list, show, check, register and delete schemas');
  define(defaultCommand(schemas, 'list'), list).description('list the subjects with their latest versions');
  define(schemas.command('versions <subject>'), versions).description('list the versions of a subject');
  define(schemas.command('get [subject]'), get)
    .description('print a schema')
    .argument('[version]', 'default: the latest', wholeNumber(1))
    .option('--id <id>', 'instead of a subject', wholeNumber(0));
  for (const command of [
    define(schemas.command('register <subject> <file>').alias('create'), register).description(
      'add a version from a file with its imports, or from stdin with -',
    ),
    define(schemas.command('check <subject> <file>'), check).description('exit with 1 if a schema is incompatible'),
  ]) {
    command
      .option('--type <type>', 'avro, protobuf or json (default: by the name and content of the file)', oneOf(TYPES))
      .option(
        '--reference <name=subject:version>',
        'an imported schema that is registered; can be repeated',
        repeated(reference),
      );
    for (const option of importOptions()) command.addOption(option.conflicts('reference'));
  }
  define(schemas.command('compatibility [subject]'), compatibility)
    .description('show or set the compatibility level of a subject, or the default')
    .option('--set <level>', COMPATIBILITY_LEVELS.join(', '), oneOf(COMPATIBILITY_LEVELS));
  define(schemas.command('delete <subject>'), remove)
    .description('delete a subject or a version; records with it stay readable')
    .argument('[version]', 'default: all', wholeNumber(1))
    .option('--permanent', 'also delete the ids; records with them become unreadable');
  return schemas;
}

interface Reference {
  readonly name: string;
  readonly subject: string;
  readonly version: number;
}

function reference(text: string): Reference {
  const [, name, subject, version] = /^([^=]+)=(.+):(\d+)$/.exec(text) ?? [];
  if (name === undefined || subject === undefined) throw new InvalidArgumentError('Expected NAME=SUBJECT:VERSION.');
  return { name, subject, version: Number(version) };
}

const refusal = (message: string): Error => new UsageError(message);
const pathOf = (subject: string): string => subjectPath(subject, { refusal });

/** @param paths versions, or the paths at which they are requested */
async function showVersions(session: Session, paths: readonly (string | Version)[]): Promise<void> {
  const registry = await session.registry();
  const rows = [];
  for (const path of paths) {
    const {
      subject,
      version,
      id,
      schemaType: type = 'AVRO',
    } = typeof path === 'string' ? await registry.request<Version>('GET', path) : path;
    rows.push({ subject, version, id, type });
    session.progress.show(`Read ${rows.length} of ${paths.length} schemas`);
  }
  session.progress.clear();
  await session.output.list(
    rows,
    (row) => row,
    // A registry does not tell whether it hides subjects, and this command needs no broker that could.
    'No schemas are visible to this user. Add one with `ottla schemas register SUBJECT FILE`.',
  );
}

async function list(session: Session): Promise<void> {
  const registry = await session.registry();
  const subjects = await registry.request<string[]>('GET', '/subjects');
  // Not all registries have the list of all schemas.
  const latest = await latestVersions(registry).catch(() => undefined);
  await showVersions(
    session,
    subjects.sort().map((subject) => latest?.get(subject) ?? `${pathOf(subject)}/versions/latest`),
  );
}

async function versions(session: Session, subject: string): Promise<void> {
  const path = `${pathOf(subject)}/versions`;
  const numbers = await (await session.registry()).request<number[]>('GET', path);
  await showVersions(
    session,
    numbers.map((version) => `${path}/${version}`),
  );
}

async function get(
  session: Session,
  subject: string | undefined,
  version: number | undefined,
  { id }: { readonly id?: number },
): Promise<void> {
  if ((subject === undefined) === (id === undefined)) throw new UsageError('give a subject or --id');
  const path = subject === undefined ? `/schemas/ids/${id}` : `${pathOf(subject)}/versions/${version ?? 'latest'}`;
  const found = await (await session.registry()).request<Version>('GET', path);
  await session.output.result(found, found.schema.trimEnd());
}

interface FileOptions extends ImportOptions {
  readonly type?: SchemaType;
  readonly reference?: readonly Reference[];
}

/** The request for a file. Each of its imports is registered first if `registers`. */
async function schemaIn(
  session: Session,
  subject: string,
  path: string,
  options: FileOptions,
  registers: boolean,
): Promise<object> {
  const text = await session.readText(path);
  const schemaType = options.type ?? schemaTypeOf(path, text);
  if (schemaType === undefined)
    throw new UsageError(`the type of the schema in ${path} is unclear: give --type avro, protobuf or json`);
  if (options.reference !== undefined) return { schema: text, schemaType, references: options.reference };
  const { root, imported } = await withImports(session, schemaType, { path, text }, options);
  const [registry, references] = [await session.registry(), new Map<string, Reference>()];
  const requestOf = ({ text: schema, imports }: typeof root): object => ({
    schema,
    schemaType,
    references: imports.map(({ name }) => references.get(name)),
  });
  for (const file of imported) {
    const own = file.subjectFor(subject);
    try {
      // A lookup needs no right to register. It also tries other contexts, in which the references can be missing (422).
      const lookUp = (): Promise<Version> => registry.request('POST', pathOf(own), requestOf(file));
      let found = await lookUp().catch((error: unknown) => {
        if (!(error instanceof RegistryRequestError) || ![404, 422].includes(error.status)) throw error;
      });
      if (found?.subject !== own) {
        if (!registers)
          throw new Error('it is not registered in this form, so the registry cannot check a schema with it');
        const { id } = await registry.request<Version>('POST', `${pathOf(own)}/versions`, requestOf(file));
        session.output.note(`Registered the import ${own} with id ${id}.`);
        found = await lookUp();
      }
      references.set(file.name, { name: file.name, subject: own, version: found.version });
    } catch (cause) {
      throw new Error(`the import ${own}: ${messageOf(cause)}`, { cause });
    }
  }
  return requestOf(root);
}

async function register(session: Session, subject: string, file: string, options: FileOptions): Promise<void> {
  const [schema, registry] = [await schemaIn(session, subject, file, options, true), await session.registry()];
  const { id } = await registry.request<Version>('POST', `${pathOf(subject)}/versions`, schema);
  await session.output.result({ subject, id }, `${subject} has this schema with id ${id}.`);
}

async function check(session: Session, subject: string, file: string, options: FileOptions): Promise<void> {
  const [schema, registry] = [await schemaIn(session, subject, file, options, false), await session.registry()];
  const { is_compatible: isCompatible, messages = [] } = await registry.request<{
    is_compatible: boolean;
    messages?: string[];
  }>('POST', `/compatibility${pathOf(subject)}/versions?verbose=true`, schema);
  if (!isCompatible) session.terminal.exitCode = 1;
  await session.output.result(
    { isCompatible, messages },
    `The schema is ${isCompatible ? '' : 'not '}compatible with ${subject}.`,
    messages.join('\n'),
  );
}

async function compatibility(
  session: Session,
  subject: string | undefined,
  { set }: { readonly set?: string },
): Promise<void> {
  const registry = await session.registry();
  const path = subject === undefined ? '/config' : subjectPath(subject, { below: 'config', refusal });
  if (set !== undefined) await registry.request('PUT', path, { compatibility: set });
  const level =
    set ??
    (await registry.request<{ compatibilityLevel: string }>('GET', `${path}?defaultToGlobal=true`)).compatibilityLevel;
  await session.output.result({ level }, level);
}

async function remove(
  session: Session,
  subject: string,
  version: number | undefined,
  { permanent = false }: { readonly permanent?: boolean },
): Promise<void> {
  const registry = await session.registry();
  const path = version === undefined ? pathOf(subject) : `${pathOf(subject)}/versions/${version}`;
  // The registry deletes permanently only what is soft-deleted.
  if (permanent)
    await registry.request('DELETE', path).catch((error: unknown) => {
      if (!(error instanceof RegistryRequestError && SOFT_DELETED.includes(error.code))) throw error;
    });
  const deleted = [await registry.request<number | number[]>('DELETE', `${path}?permanent=${permanent}`)].flat();
  await session.output.result(
    { subject, versions: deleted },
    `Deleted ${counted(deleted.length, 'version')} of ${subject}.`,
  );
}
