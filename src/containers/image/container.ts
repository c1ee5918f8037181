import { spawnSync } from 'node:child_process';
import { decodeTextFile, diskFileSystem, isFileError } from '../../base/index.ts';
import { isAccessible } from '../../settings/index.ts';
import { refuse, type Container, type Variables } from './variables.ts';

const COMMAND_TIMEOUT_MS = 60_000;
const MOUNTS = '/proc/self/mounts';

/** The files and commands of the container in which this process runs. */
export const thisContainer = (variables: Variables): Container => ({
  hasFile: isAccessible,
  readText(path, variable) {
    try {
      return decodeTextFile(diskFileSystem.readFile(path), path).replace(/[\r\n]+$/, '');
    } catch (error) {
      if (!isFileError(error)) throw error;
      return refuse(variable, `needs the file ${path}, which cannot be read: ${error.code}`);
    }
  },
  list(path) {
    try {
      return diskFileSystem.list(path);
    } catch (error) {
      if (!isFileError(error)) throw error;
      return [];
    }
  },
  mounts() {
    const table = diskFileSystem.info(MOUNTS) === undefined ? '' : diskFileSystem.readFile(MOUNTS).toString();
    return table.split('\n').flatMap((line) => line.split(' ')[1]?.replaceAll('\\040', ' ') ?? []);
  },
  run(variable) {
    const { status, stdout } = spawnSync('bash', ['-c', variables[variable] ?? ''], {
      env: variables,
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'inherit'],
      timeout: COMMAND_TIMEOUT_MS,
    });
    if (status !== 0 || stdout.trim() === '')
      refuse(
        variable,
        'failed or printed nothing. The image has bash and BusyBox, but no docker and no curl: set the value itself',
      );
    return stdout.trim();
  },
});
