import { resolve, sep } from 'node:path';
import { isFileError, type FileSystem } from '../../base/index.ts';
import { compileJavaPattern, unlessTimeout } from '../../adapters/regex/index.ts';
import type { ConfigProblem, Properties } from '../definitions/definition.ts';
import { splitList } from '../definitions/text.ts';
import { readPropertiesFile } from './properties-file.ts';

const PACKAGE = 'org.apache.kafka.common.config.provider.';
/** `${provider:path:key}` or `${provider:key}` (Kafka's ConfigTransformer). */
const VARIABLE = /\$\{([^}:]*):(?:([^}:]*):)?([^}]*)\}/g;

export const hasProviderVariable = (text: string): boolean => text.search(VARIABLE) >= 0;

export interface VariableSources {
  readonly fs: Pick<FileSystem, 'info' | 'readFile'>;
  readonly environment: Readonly<Record<string, string | undefined>>;
}

export interface ResolvedVariables {
  /** The given configs with their variables replaced, without the configs of the providers. */
  readonly properties: Properties;
  readonly problems: readonly ConfigProblem[];
  /** Warnings about variables without a value, which stay as they are. */
  readonly notes: readonly string[];
}

/**
 * Returns the value of a variable; undefined if there is none. Throws FileError, and SyntaxError for an invalid
 * `allowlist.pattern`.
 */
type Provider = (path: string, key: string) => string | undefined;

/**
 * Replaces the variables in config values by the values that the providers in `config.providers` return (KIP-297,
 * KIP-421).
 */
export function resolveVariables(given: Properties, sources: VariableSources): ResolvedVariables {
  const names = splitList(given.get('config.providers') ?? '');
  if (names.length === 0) return { properties: given, problems: [], notes: [] };
  const classes = new Map(names.map((name) => [name, given.get(`config.providers.${name}.class`)?.trim()]));
  const problems: ConfigProblem[] = [];
  const notes: string[] = [];
  const valueOf = (config: string, variable: string, name: string, path: string, key: string): string => {
    const className = classes.get(name);
    if (className === undefined) return variable;
    const provider = providerOf(className, (param) => given.get(`config.providers.${name}.param.${param}`), sources);
    if (provider === undefined) {
      const message =
        `${config} has a variable of config.providers.${name}.class=${className}, a Java class that Ottla cannot run: ` +
        'use FileConfigProvider, DirectoryConfigProvider or EnvVarConfigProvider';
      problems.push({ name: config, message });
      return variable;
    }
    try {
      const value = provider(path, key);
      if (value === undefined) notes.push(`${config}: ${variable} has no value, and stays as it is`);
      return value ?? variable;
    } catch (error) {
      if (!(isFileError(error) || error instanceof SyntaxError)) throw error;
      const reason = isFileError(error) ? error.code : error.message;
      problems.push({ name: config, message: `${config}: ${variable} cannot be read: ${reason}` });
      return variable;
    }
  };
  const properties = [...given]
    .filter(([config]) => !config.startsWith(`config.providers.`))
    .map(([config, text]): [string, string] => [
      config,
      text.replace(VARIABLE, (variable: string, name: string, path: string | undefined, key: string) =>
        valueOf(config, variable, name, path ?? '', key),
      ),
    ]);
  return { properties: new Map(properties), problems, notes };
}

function providerOf(
  className: string,
  param: (name: string) => string | undefined,
  { fs, environment }: VariableSources,
): Provider | undefined {
  const allowed = param('allowed.paths');
  const isAllowed = (path: string): boolean =>
    path !== '' && (allowed === undefined || splitList(allowed).some((folder) => isWithin(resolve(path), folder)));
  switch (className) {
    case `${PACKAGE}FileConfigProvider`:
      return (path, key) => (isAllowed(path) ? readPropertiesFile(fs.readFile(path))?.properties.get(key) : undefined);
    case `${PACKAGE}DirectoryConfigProvider`:
      return (path, key) => {
        const file = `${path}/${key}`;
        const isFile = !key.includes('/') && isAllowed(path) && fs.info(file)?.isDirectory === false;
        return isFile ? fs.readFile(file).toString('utf8') : undefined;
      };
    case `${PACKAGE}EnvVarConfigProvider`:
      return (_path, key) => {
        const pattern = compileJavaPattern(param('allowlist.pattern') ?? '.*');
        if (typeof pattern === 'string')
          throw new SyntaxError(`allowlist.pattern is not a regular expression: ${pattern}`);
        return unlessTimeout(() => pattern.matches(key)) === true ? environment[key] : undefined;
      };
    default:
      return undefined;
  }
}

const isWithin = (path: string, folder: string): boolean => `${path}${sep}`.startsWith(`${resolve(folder)}${sep}`);
