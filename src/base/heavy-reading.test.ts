import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { diskFileSystem } from './disk-file-system.ts';
import { onHeavyReading } from './heavy-reading.ts';

test('synchronous reads call the listener once, when they have exceeded those of a small start', () => {
  const folder = mkdtempSync(join(tmpdir(), 'ottla-reading-'));
  const path = join(folder, 'segment.log');
  writeFileSync(path, Buffer.alloc(800_000));
  let calls = 0;
  onHeavyReading(() => calls++);
  const callsAfterEachRead = [1, 2, 3, 4].map(() => {
    diskFileSystem.readFile(path);
    return calls;
  });
  rmSync(folder, { recursive: true });
  expect(callsAfterEachRead).toEqual([0, 0, 1, 1]);
});
