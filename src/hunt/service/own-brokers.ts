import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { diskFileSystem, PrivateFolder, randomUuid, sleep, systemClock, systemRandom } from '../../base/index.ts';
import { OWN_BROKERS_VARIABLE } from '../../test-kit/index.ts';

const POLL_MS = 100;

/** Runs the command with the given variables, and calls `onSeen` as soon as a test kit of Ottla starts a broker in it. */
export async function watchOwnBrokers<T>(
  run: (variables: NodeJS.ProcessEnv) => Promise<T>,
  onSeen: () => void,
): Promise<T> {
  const path = join(tmpdir(), `ottla-hunt-${randomUuid(systemRandom)}`);
  let isRunning = true;
  const ended = run({ [OWN_BROKERS_VARIABLE]: path }).finally(() => (isRunning = false));
  const isSeen = (): boolean => diskFileSystem.info(path) !== undefined;
  try {
    while (isRunning && !isSeen()) await Promise.race([ended, sleep(systemClock, POLL_MS)]);
    if (isSeen()) onSeen();
    return await ended;
  } finally {
    new PrivateFolder(path).removeAll();
  }
}
