import type { DiskSteps, File } from '../../base/index.ts';
import { fileIn } from './file-names.ts';
import type { SegmentContext } from './segment-context.ts';

/**
 * Overwrites a small file in the folder of a log; a crash can tear it. The step includes the write, because even a few bytes can
 * wait 50 ms on a busy disk. The file is not emptied first, because ext4 would then write it back in `close`.
 */
export function* overwriting(
  { fs, directory, entries, pageCache }: SegmentContext,
  name: string,
  content: Buffer,
  needsSync: boolean,
): DiskSteps {
  const path = fileIn(directory, name);
  let isWanted = true;
  const trim = (file: File): void => {
    if (file.size() > content.length) file.truncate(content.length);
  };
  const open = (): File => {
    const file = fs.open(path, { create: true });
    if (!file.isBeingWritten()) return file;
    // The write of an abandoned step must not replace newer content.
    file.close();
    fs.remove(path);
    fs.syncDirectory(directory);
    return fs.open(path, { create: true });
  };
  const writeNow = (): void => {
    const file = open();
    try {
      file.write([content], 0);
      trim(file);
      if (needsSync) file.sync();
    } finally {
      file.close();
    }
  };
  const writeLater = async (): Promise<void> => {
    if (!isWanted) return;
    const file = open();
    try {
      await file.writeLater(content, 0);
      if (isWanted) trim(file);
      if (needsSync) await file.syncLater();
    } finally {
      file.close();
    }
    // The next step may rename files.
    if (needsSync) await entries.untilUnlocked();
  };
  try {
    yield { sync: writeNow, syncLater: () => pageCache.writeSmallFile(writeLater) };
  } finally {
    isWanted = false;
  }
}
