/** Configs that only Ottla has. */
import { readHttpSettings, type HttpSettings } from '../../adapters/http/index.ts';

export const registryConfigs = {
  listener: 'ottla.schema.registry.listener',
  authentication: 'ottla.schema.registry.authentication',
  allowedOrigins: 'ottla.schema.registry.access.control.allow.origin',
  release: 'ottla.schema.registry.as',
} as const;

const NAMES: ReadonlySet<string> = new Set(Object.values(registryConfigs));

export const isRegistryConfig = (name: string): boolean => NAMES.has(name);

export interface RegistrySettings extends HttpSettings {
  /** The major number of the release of Confluent's registry whose fields the responses have; by default the newest. */
  readonly release?: number | undefined;
}

/** Reads the configs. The schema registry is off unless they set a listener. */
export function readRegistrySettings(given: ReadonlyMap<string, string>): {
  readonly settings: RegistrySettings | undefined;
  readonly problems: { readonly name: string; readonly message: string }[];
} {
  const { settings, problems } = readHttpSettings(registryConfigs, given, 'the schema registry');
  const name = registryConfigs.release;
  const text = given.get(name)?.trim();
  if (text && !/^\d+(\.\d+)*$/.test(text))
    problems.push({ name, message: `${name} is ${text}: it must be a release such as 7.6` });
  return { settings: settings && { ...settings, ...(text && { release: parseInt(text, 10) }) }, problems };
}
