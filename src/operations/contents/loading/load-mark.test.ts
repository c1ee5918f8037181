import { expect, test } from '@jest/globals';
import { makeDurableDirectory, MemoryFileSystem, SeededRandom } from '../../../base/index.ts';
import { LoadMark } from './load-mark.ts';

test.each([
  ['a single node', ['/data'], ['/data']],
  ['two log directories', ['/a', '/b'], ['/a', '/b']],
  ['a local cluster', ['/data'], ['/data/broker1', '/data/broker2']],
])('after the load into %s, a power loss keeps all records and schemas', (_, folders, directories) => {
  const fs = new MemoryFileSystem({ simulateCrashes: true });
  const logs = directories.flatMap((each) => [`${each}/orders-0`, `${each}/_schemas-0`]);
  for (const each of directories) {
    makeDurableDirectory(fs, each);
    fs.replaceFile(`${each}/meta.properties`, 'version=1\nnode.id=1\n');
  }
  const mark = new LoadMark(fs, folders);
  mark.begin({ topics: ['orders'], subjects: ['orders-value'] });
  for (const log of logs) {
    fs.makeDirectory(log);
    fs.open(`${log}/0.log`, { create: true }).write([Buffer.from('records')], 0);
  }
  mark.end();
  for (let seed = 1; seed <= 20; seed++) {
    const after = fs.afterPowerLoss(new SeededRandom(seed));
    expect(logs.map((log) => after.readFile(`${log}/0.log`).toString())).toEqual(logs.map(() => 'records'));
  }
});
