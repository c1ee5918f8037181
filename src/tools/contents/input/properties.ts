import type { Configs } from '../api/index.ts';

/** Converts configs to the strings of a properties file. */
export const propertiesOf = (configs: Configs = {}): Map<string, string> =>
  new Map(
    Object.entries(configs).flatMap(([name, value]) => (value === undefined ? [] : [[name, String(value)] as const])),
  );
