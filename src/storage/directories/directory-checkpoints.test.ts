import { expect, jest, test } from '@jest/globals';
import { MemoryFileSystem } from '../../base/index.ts';
import { CleanerFixture } from '../compaction/cleaner-fixture.ts';

test('unchanged checkpoints are neither serialized nor written', () => {
  const fs = new MemoryFileSystem();
  const fixture = new CleanerFixture(fs);
  fixture.send(fixture.open(), ['key=1']);
  fixture.directory.checkpoint();
  let operations = 0;
  fs.fault = () => void operations++;
  const stringify = jest.spyOn(JSON, 'stringify');
  fixture.directory.checkpoint();
  const serializations = stringify.mock.calls.length;
  stringify.mockRestore();
  expect({ serializations, operations }).toEqual({ serializations: 0, operations: 0 });
});
