import { setImmediate as turn } from 'node:timers/promises';
import { expect, test } from '@jest/globals';
import { MemoryFileSystem } from '../../../base/index.ts';
import { FolderOrigin } from './folder-origin.ts';

const HOSTS = ['kafka-0', 'kafka-0.kafka.production.svc', '10.0.0.1', 'f3a9c1d2e4b5'];

/** A disk on which all files have one identity, as on the snapshots of a disk. The folder `/data` has used its store. */
function usedDisk(): MemoryFileSystem {
  const fs = new MemoryFileSystem();
  const info = fs.info.bind(fs);
  fs.info = (path) => {
    const found = info(path);
    return found && { ...found, identity: 'same' };
  };
  fs.makeDirectory('/data');
  fs.replaceFile('/data/meta.properties', '');
  new FolderOrigin(fs, '/data', HOSTS, 'boot').adopt();
  return fs;
}

test.each([
  [
    'in a replaced container is the original',
    ['kafka-0', 'kafka-0.kafka.production.svc', '10.0.0.2', '0b1c2d3e4f5a'],
    false,
  ],
  ['under another advertised name is a copy', ['kafka-0', 'kafka-0.kafka.staging.svc'], true],
])('a folder %s', (_, hosts, isCopy) => {
  expect(new FolderOrigin(usedDisk(), '/data', hosts, 'boot').isCopy).toBe(isCopy);
});

test('a snapshot that is mounted beside its original is a copy, until the original is gone', () => {
  const fs = usedDisk();
  fs.makeDirectory('/snapshot');
  for (const name of fs.list('/data')) fs.replaceFile(`/snapshot/${name}`, fs.readFile(`/data/${name}`));
  expect(new FolderOrigin(fs, '/snapshot', HOSTS, 'boot').isCopy).toBe(true);
  fs.removeTree('/data');
  expect(new FolderOrigin(fs, '/snapshot', HOSTS, 'boot').isCopy).toBe(false);
});

test('a write that the stop of the broker interrupts does not replace the file afterwards', async () => {
  const fs = usedDisk();
  const origin = new FolderOrigin(fs, '/data', HOSTS, 'boot');
  await origin.sawOriginal();
  const before = fs.readFile('/data/remote-storage-origin');
  fs.slowSync = () => void origin.close();
  origin.adopt();
  await turn();
  expect(fs.readFile('/data/remote-storage-origin')).toEqual(before);
});
