import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { diskFileSystem, isFileError, systemRandom, writePrivateFiles } from '../../../base/index.ts';
import { isSecretConfig, type Properties } from '../../../config/index.ts';
import { propertiesText } from '../../settings/index.ts';

/**
 * Writes the secret ones of these configs to a file for `--secrets`, because the command line of a broker is logged, and every
 * user of the machine can read it. The file exists until this process ends. Returns its path; undefined without secrets.
 */
export function writeSecretsFile(configs: Properties): string | undefined {
  const secrets = [...configs].filter(([name]) => isSecretConfig(name));
  if (secrets.length === 0) return undefined;
  const name = `ottla-cluster-${systemRandom.bytes(12).toString('hex')}.properties`;
  writePrivateFiles(tmpdir(), { [name]: propertiesText(secrets) });
  const path = join(tmpdir(), name);
  process.once('exit', () => removeSecretsFile(path));
  return path;
}

export function removeSecretsFile(path: string): void {
  try {
    diskFileSystem.remove(path);
  } catch (error) {
    // Another process of the cluster has removed it.
    if (!isFileError(error)) throw error;
  }
}
