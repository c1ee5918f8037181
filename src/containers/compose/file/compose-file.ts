/** Reads compose files with their variables, `include` and `extends` (Compose Specification). compat-tests/tools/compose compares it with Compose. */
import { basename, delimiter, dirname, join, resolve } from 'node:path';
import { decodeTextFile, diskFileSystem, isFileError, messageOf, Repository } from '../../../base/index.ts';
import { parseYaml, type YamlDocument } from '../../../adapters/yaml/index.ts';
import type { Mount } from '../../container/index.ts';
import { refuse, type Variables } from '../../image/index.ts';
import { adviceOn } from '../../../process/index.ts';
import { isAccessible } from '../../../settings/index.ts';
import {
  checked,
  definitionOf,
  FILE,
  merged,
  pathIn,
  SERVICE,
  TAGS,
  unknownKeysOf,
  without,
  withoutTags,
  type Definition,
  type Path,
} from './definition.ts';
import { interpolate, readEnvFile, type Scope } from './interpolation.ts';
import { attempt, servicesOf, type Model, type Service } from './service.ts';

import type * as v from 'valibot';

export interface Project {
  readonly name: string;
  /** False if it has the name of its folder. */
  readonly isNamed: boolean;
  readonly folder: string;
  readonly services: readonly Service[];
  readonly variables: Variables;
}

interface Document extends v.InferOutput<typeof FILE> {
  readonly services: Record<string, unknown>;
  /** The paths of `!reset` and `!override`. */
  readonly cleared: readonly Path[];
  readonly clearedByService: ReadonlyMap<string | undefined, readonly Path[]>;
}

interface Source {
  readonly file: string;
  /** Where relative paths start. */
  readonly folder: string;
  readonly document: Document;
  readonly variables: Variables;
}

const MAX_FILE_BYTES = 1024 * 1024;
const MAX_INCLUDES = 1_000;
const MAX_EXTENDS_DEPTH = 100;
const NOTHING: Model = { services: {}, secrets: {}, configs: {} };
const scopeOf = (variables: Variables): Scope => ({ variables, unset: new Set() });

/**
 * Later files change the services of earlier ones, and their paths start at the folder of the first. Throws UnusableConfigError.
 * @param environment takes precedence over `.env`
 * @param limit the repository in which all files must be, unless the user has named the compose file
 */
export function readProject(files: readonly string[], environment: Variables, limit?: Repository): Project {
  const folder = resolve(dirname(files[0] ?? ''));
  const reader = new Reader(limit);
  const chosen = environment['COMPOSE_ENV_FILES']?.split(',').filter(Boolean) ?? [];
  const isDisabled = /^(1|true)$/i.test(environment['COMPOSE_DISABLE_ENV_FILE'] ?? '');
  const given = reader.variables(chosen.length > 0 || isDisabled ? chosen : dotEnvIn(folder), environment);
  const written = files.flatMap((file) => reader.documents(file)).findLast(({ name }) => name)?.name ?? '';
  const own = given['COMPOSE_PROJECT_NAME'] || interpolate(written, scopeOf(given), files.join(', '));
  const name = (own || basename(folder))
    .toLowerCase()
    .replace(/[^\w-]/g, '')
    .replace(/^[_-]+/, '');
  const variables = { ...given, COMPOSE_PROJECT_NAME: name };
  const model = reader.model(files, folder, variables, []);
  return {
    name,
    isNamed: own !== '',
    folder,
    variables,
    services: servicesOf(model, variables, (path) => reader.text(path), files.join(', ')),
  };
}

/** In the order in which Compose looks for them. */
const OVERRIDE_FILES = ['compose', 'docker-compose'].flatMap((name) => [
  `${name}.override.yml`,
  `${name}.override.yaml`,
]);

/** What `docker compose` reads without `--file`, if that begins with this file. */
export function filesWithoutFlag(file: string, variables: Variables): string[] {
  const listed = variables['COMPOSE_FILE']?.split(variables['COMPOSE_PATH_SEPARATOR'] || delimiter) ?? [];
  const [first, ...others] = listed.filter(Boolean).map((each) => resolve(dirname(file), each));
  if (first !== undefined) return first === resolve(file) ? [file, ...others] : [file];
  const isDefault = /^(docker-)?compose\.ya?ml$/.test(basename(file));
  const override = isDefault ? OVERRIDE_FILES.map((name) => join(dirname(file), name)).find(isAccessible) : undefined;
  return override === undefined ? [file] : [file, override];
}

/** A folder of that name is a virtual environment of Python. */
const dotEnvIn = (folder: string): string[] =>
  [join(folder, '.env')].filter((path) => isAccessible(path) && diskFileSystem.info(path)?.isDirectory === false);

/** Reads each file once. */
class Reader {
  readonly #texts = new Map<string, string>();
  readonly #documents = new Map<string, Document[]>();
  /** The models of included files, by their paths and variables. */
  readonly #models = new Map<string, Model>();
  readonly #limit: Repository | undefined;
  #includes = 0;

  constructor(limit: Repository | undefined) {
    this.#limit = limit;
  }

  text(path: string): string {
    if (this.#limit?.contains(path) === false)
      refuse(path, `is outside the repository ${this.#limit.root}. To allow it, use the flag --compose`);
    try {
      if ((diskFileSystem.info(path)?.size ?? 0) > MAX_FILE_BYTES) refuse(path, 'is larger than 1 MiB');
      const text = this.#texts.get(path) ?? decodeTextFile(diskFileSystem.readFile(path), path).replace(/\r\n?/g, '\n');
      this.#texts.set(path, text);
      return text;
    } catch (error) {
      if (!isFileError(error)) throw error;
      return refuse(path, `cannot be read: ${adviceOn(error) ?? error.code}`);
    }
  }

  variables(envFiles: readonly string[], environment: Variables): Variables {
    const read = (earlier: Variables, path: string): Variables =>
      readEnvFile(this.text(path), scopeOf(environment), path, earlier);
    return { ...envFiles.reduce(read, {}), ...environment };
  }

  documents(file: string): Document[] {
    const documents = this.#documents.get(file) ?? documentsIn(file, this.text(file));
    this.#documents.set(file, documents);
    return documents;
  }

  /** @param including the files that have led to these by `include` */
  model(files: readonly string[], folder: string, variables: Variables, including: readonly string[]): Model {
    let model = NOTHING;
    for (const file of files) {
      if (including.includes(resolve(file))) refuse(file, 'includes itself');
      for (const document of this.documents(file)) {
        const source = { file, folder, document, variables };
        for (const each of document.include)
          model = merged(model, this.#included(each, source, [...including, resolve(file)]));
        const own = {
          services: Object.fromEntries(
            Object.keys(document.services).map((name) => [name, this.#service(name, source, [])]),
          ),
          secrets: mountsOf(document.secrets, source),
          configs: mountsOf(document.configs, source),
        };
        model = merged(document.cleared.reduce(without, model), own);
      }
    }
    return model;
  }

  #included(
    entry: Document['include'][number],
    { file, folder, variables }: Source,
    including: readonly string[],
  ): Model {
    const {
      path,
      env_file: envFiles,
      project_directory: directory,
    } = typeof entry === 'string' ? { path: entry, env_file: null, project_directory: null } : entry;
    const pathsOf = (given: string | string[]): string[] =>
      [given].flat().map((each) => pathIn(folder, interpolate(each, scopeOf(variables), file)));
    const files = pathsOf(path);
    const [own = dirname(files[0] ?? '')] = pathsOf(directory ?? []);
    const inner = this.variables(envFiles ? pathsOf(envFiles) : dotEnvIn(own), variables);
    const key = JSON.stringify([files, own, Object.entries(inner).sort()]);
    if (!this.#models.has(key) && ++this.#includes > MAX_INCLUDES)
      refuse(file, `includes more than ${MAX_INCLUDES} files, with those of other files`);
    const model = this.#models.get(key) ?? this.model(files, own, inner, including);
    this.#models.set(key, model);
    return model;
  }

  /** @param extending the services that have led to this one by `extends` */
  #service(name: string, source: Source, extending: readonly string[]): Definition {
    const { file, folder, document, variables } = source;
    const id = `${resolve(file)} ${name}`;
    if (extending.includes(id)) refuse(file, `has the service ${name}, which extends itself`);
    if (extending.length > MAX_EXTENDS_DEPTH) refuse(file, `has a chain of more than ${MAX_EXTENDS_DEPTH} extends`);
    if (!Object.hasOwn(document.services, name)) refuse(file, `has no service ${name}`);
    const scope = scopeOf(variables);
    const problems: string[] = [];
    const written = checked(SERVICE, document.services[name] ?? {}, file, ['services', name]);
    const service = JSON.parse(JSON.stringify(written), (_, value: unknown) =>
      typeof value === 'string' ? attempt(problems, () => interpolate(value, scope, file), '') : value,
    ) as typeof written;
    const unknownKeys = unknownKeysOf(document.services[name] ?? {});
    const own = { ...definitionOf(service, folder), unset: [...scope.unset], problems, unknownKeys };
    // An included file has its own variables.
    if (Array.isArray(service.environment))
      for (const variable of Object.keys(own.environment)) own.environment[variable] ??= variables[variable] ?? null;
    const base = typeof service.extends === 'string' ? { service: service.extends, file: null } : service.extends;
    if (base === undefined || base === null) return own;
    const path = base.file ? resolve(folder, base.file) : undefined;
    const other =
      path === undefined ? {} : { file: path, folder: dirname(path), document: this.documents(path)[0] ?? document };
    const inherited = this.#service(base.service, { ...source, ...other }, [...extending, id]);
    // Compose compares the paths of env files as they are written, but those of another file as whole paths.
    if (path !== undefined) inherited.env_file = inherited.env_file.map((each) => ({ ...each, asWritten: each.path }));
    const cleared = document.clearedByService.get(name) ?? [];
    return merged(cleared.map((each) => each.slice(2)).reduce(without, inherited), own);
  }
}

function documentsIn(file: string, text: string): Document[] {
  let documents: YamlDocument[];
  try {
    documents = parseYaml(file, text, TAGS);
  } catch (error) {
    return refuse(file, messageOf(error).slice(file.length + 1));
  }
  if (documents.length === 0) refuse(file, 'is not a compose file: it has no services');
  return documents.map((each) => {
    const cleared: Path[] = [];
    const value = each.value((source) =>
      /[.e]/i.test(source) && Number.isFinite(Number(source)) ? `${Number(source)}` : source.toLowerCase(),
    );
    const document = checked(FILE, withoutTags(value, cleared), file);
    // Files of the first format have their services at the top.
    const atTop = Object.entries(document).filter(
      ([name, service]) =>
        !name.startsWith('x-') && typeof service === 'object' && service !== null && 'image' in service,
    );
    const clearedByService = Map.groupBy(cleared, ([kind, name]) => (kind === 'services' ? name : undefined));
    return { ...document, services: document.services ?? Object.fromEntries(atTop), cleared, clearedByService };
  });
}

/** An external one has no entry. They are read when a service uses them, because only then must their variables be set. */
function mountsOf(sources: Document['configs'], { file, folder, variables }: Source): Model['configs'] {
  const mountOf = (source: Document['configs'][string], unset: Set<string>): Mount | undefined => {
    const filled = (text: string): string => interpolate(text, { variables, unset }, file);
    if (source?.file) return { path: pathIn(folder, filled(source.file)) };
    const content = source?.environment
      ? filled(`\${${filled(source.environment)}}`)
      : source?.content && filled(source.content);
    return typeof content === 'string' ? { content } : undefined;
  };
  return Object.fromEntries(Object.entries(sources).map(([name, source]) => [name, (unset) => mountOf(source, unset)]));
}
