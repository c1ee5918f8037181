import type { FileSystem } from '../../base/index.ts';
import type { Properties } from '../../config/index.ts';
import type { RegistryAddress } from './registry-client.ts';

const PREFIX = 'schema.registry.';

/** From client properties; undefined for plain HTTP. Without `schema.registry.ssl.*`, the stores for the brokers apply. */
export async function registryTls(
  url: string,
  properties: Properties,
  fs: FileSystem,
): Promise<RegistryAddress['tls']> {
  if (!/https:/i.test(url)) return undefined;
  const own = [...properties]
    .filter(([name]) => name.startsWith(`${PREFIX}ssl.`))
    .map(([name, value]) => [name.slice(PREFIX.length), value] as const);
  const { clientOptions, readClientTls } = await import('../../security/authentication/index.ts');
  return clientOptions(readClientTls(own.length > 0 ? new Map(own) : properties, fs));
}
