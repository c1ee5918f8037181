import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { silentLogger } from '../../base/index.ts';
import type { StartOptions } from '../../settings/start-options.ts';
import { prepareStart, readStartPlan, type StartPlan } from './start-plan.ts';

let folder = '';
beforeEach(() => void (folder = mkdtempSync(join(tmpdir(), 'ottla-plan-'))));
afterEach(() => rmSync(folder, { recursive: true }));

const planOf = (options: Partial<StartOptions & { mode: 'server' }>): Promise<StartPlan> =>
  readStartPlan(
    {
      mode: 'server',
      host: 'localhost',
      port: 0,
      metrics: false,
      schemaRegistry: false,
      dataDir: join(folder, 'data'),
      secure: join(folder, 'keys'),
      ...options,
    },
    { logger: silentLogger, variables: {} },
  );

test.each([
  [{}, ['keys']],
  [{ brokers: 2 }, ['data', 'keys']],
])('the plan for %j writes nothing until the start is prepared', async (options, names) => {
  const plan = await planOf(options);
  expect(readdirSync(folder)).toEqual([]);
  prepareStart(plan, silentLogger);
  expect(readdirSync(folder)).toEqual(names);
  expect((await planOf(options)).secure?.properties).toEqual(plan.secure?.properties);
});

test('the data of a single node stay in place while a cluster is planned', async () => {
  mkdirSync(join(folder, 'data'));
  writeFileSync(join(folder, 'data/meta.properties'), 'version=1\nnode.id=7\ncluster.id=4L6g3nShT-eMCtK--X86sw\n');
  const { brokers, newClusterId } = await planOf({ brokers: 2 });
  expect(brokers.map(({ config }) => config.get('node.id'))).toEqual([7, 8]);
  expect([newClusterId, readdirSync(join(folder, 'data'))]).toEqual(['4L6g3nShT-eMCtK--X86sw', ['meta.properties']]);
});

test('a start does not replace the keys that another has written since its plan', async () => {
  const first = await planOf({});
  const second = await planOf({});
  prepareStart(first, silentLogger);
  expect(() => prepareStart(second, silentLogger)).toThrow('would overwrite');
});
