/** The broker's configs in the folder of `--secure`. */
import { basename } from 'node:path';
import { diskFileSystem } from '../base/index.ts';
import { readPropertiesFile } from '../config/index.ts';
import { UnusableConfigError } from '../broker/index.ts';

export const BROKER_FILE = 'broker.properties';
export const SECURE_LISTENERS = 'SASL_SSL://:9092';
const STORES = { 'ssl.keystore.location': 'broker.pem', 'ssl.truststore.location': 'ca.pem' };

/** Undefined if the folder has none. Throws UnusableConfigError or FileError. @param folder an absolute path */
export function readBrokerFile(folder: string): Map<string, string> | undefined {
  const file = `${folder}/${BROKER_FILE}`;
  if (diskFileSystem.info(file) === undefined) return undefined;
  const read = readPropertiesFile(diskFileSystem.readFile(file));
  if (read === undefined) throw new UnusableConfigError([{ name: '--secure', message: `${file} is not a text file` }]);
  const properties = new Map(read.properties);
  // The folder may have been moved or copied.
  for (const [name, own] of Object.entries(STORES))
    if (properties.get(name)?.endsWith(`${basename(folder)}/${own}`)) properties.set(name, `${folder}/${own}`);
  return properties;
}
