/** docker/bin/ottla passes its default for the data folder in KAFKA_LOG_DIRS, which outranks `--properties` and `log.dir`. */
import { resolve } from 'node:path';
import type { Logger } from '../../base/index.ts';
import { gatherConfigs, type StartOptions } from '../../settings/index.ts';
import type { Container, Variables } from './variables.ts';

/** The volume of the image. */
export const DATA = '/data';
/** `empty` or `used` if KAFKA_LOG_DIRS is that default. */
const DEFAULT_FOLDER = 'IMAGE_DEFAULT_FOLDER';

/** Nothing is in `/`, which is no volume. */
export const isIn = (folder: string, mount: string): boolean => `${resolve(folder)}/`.startsWith(`${mount}/`);

/** Replaces the default with the folders that the flags name, unless that could lose data. Throws UnusableConfigError. */
export function withNamedFolder(
  options: StartOptions,
  variables: Variables,
  container: Container,
  logger: Logger,
): Variables {
  const { KAFKA_LOG_DIRS: standard, [DEFAULT_FOLDER]: state, ...others } = variables;
  if (state === undefined || options.memory === true || (options.dataDir ?? options.from) !== undefined)
    return variables;
  const { given } = gatherConfigs(options, others);
  const named = given.get('log.dirs') ?? given.get('log.dir');
  if (!named || named === gatherConfigs(options, variables).given.get('log.dirs')) return variables;
  // Beside another volume, /data is probably an anonymous one.
  const volumes = container.mounts().filter((mount) => mount !== DATA || standard === DATA);
  const isKept = named.split(',').every((folder) => volumes.some((volume) => isIn(folder.trim(), volume)));
  if (state === 'empty' && isKept) return { ...others, KAFKA_LOG_DIRS: named };
  const reason = state === 'empty' ? 'may be deleted with the container' : 'would hide the existing data';
  logger.warn(`the data is in ${standard}, because ${named} ${reason}: set KAFKA_LOG_DIRS to choose`);
  return variables;
}

export const namesFolder = (variables: Variables): boolean =>
  Boolean(variables['KAFKA_CFG_LOG_DIRS'] || (variables['KAFKA_LOG_DIRS'] && !variables[DEFAULT_FOLDER]));
