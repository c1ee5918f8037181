/** Converts configs to the strings of a properties file. */
export const propertiesOf = (
  configs: Readonly<Record<string, string | number | boolean | undefined>> = {},
): Map<string, string> =>
  new Map(
    Object.entries(configs).flatMap(([name, value]) => (value === undefined ? [] : [[name, String(value)] as const])),
  );
