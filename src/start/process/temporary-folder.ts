import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { diskFileSystem, systemRandom } from '../../base/index.ts';

/** Names a folder that is removed at the exit. */
export function temporaryFolder(): string {
  const path = join(tmpdir(), `ottla-run-${systemRandom.bytes(12).toString('hex')}`);
  process.once('exit', () => {
    if (diskFileSystem.info(path) !== undefined) diskFileSystem.removeTree(path);
  });
  return path;
}
