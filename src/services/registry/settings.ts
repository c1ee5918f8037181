/** Configs that only Ottla has. */
import { readHttpSettings, type HttpSettings } from '../../adapters/http/index.ts';

export const registryConfigs = {
  listener: 'ottla.schema.registry.listener',
  authentication: 'ottla.schema.registry.authentication',
  allowedOrigins: 'ottla.schema.registry.access.control.allow.origin',
} as const;

const NAMES: ReadonlySet<string> = new Set(Object.values(registryConfigs));

export const isRegistryConfig = (name: string): boolean => NAMES.has(name);

/** Reads the configs. The schema registry is off unless they set a listener. */
export const readRegistrySettings = (
  given: ReadonlyMap<string, string>,
): {
  readonly settings: HttpSettings | undefined;
  readonly problems: { readonly name: string; readonly message: string }[];
} => readHttpSettings(registryConfigs, given, 'the schema registry');
