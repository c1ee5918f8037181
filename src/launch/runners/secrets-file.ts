import { isFileError, PrivateFolder, SharedFolder } from '../../base/index.ts';
import { isSecretConfig, type Properties } from '../../config/index.ts';
import { propertiesText } from '../../settings/index.ts';
import { basename, dirname } from 'node:path';

/**
 * Writes the secret ones of these configs to a file for `--secrets`, because the command line of a broker is logged, and every
 * user of the machine can read it. The file exists until this process ends. Returns its path; undefined without secrets.
 */
export function writeSecretsFile(configs: Properties): string | undefined {
  const secrets = [...configs].filter(([name]) => isSecretConfig(name));
  if (secrets.length === 0) return undefined;
  return PrivateFolder.temporary().create().write('secrets.properties', propertiesText(secrets));
}

export function removeSecretsFile(path: string): void {
  try {
    const folder = new PrivateFolder(dirname(path));
    folder.remove(basename(path));
    new SharedFolder(folder.path).removeIfEmpty();
  } catch (error) {
    // Another process of the cluster has removed it.
    if (!isFileError(error)) throw error;
  }
}
