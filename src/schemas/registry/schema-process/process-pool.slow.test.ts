import { afterEach, expect, test } from '@jest/globals';
import { SimulatedClock } from '../../../base/index.ts';
import { TASK_LIMITS, type TaskLimits } from '../limits.ts';
import { ProcessPool, type TaskRunner } from './process-pool.ts';
import type { SchemaSource } from './protocol.ts';

const clock = new SimulatedClock();
let runner: TaskRunner;

const open = (limits: Partial<TaskLimits>): TaskRunner =>
  (runner = new ProcessPool({ ...TASK_LIMITS, ...limits }, clock).open());

function close(): void {
  runner.close();
  clock.advance(1_000);
}
afterEach(close);

const source = (schemaType: SchemaSource['schemaType'], schema: unknown): SchemaSource => ({
  schemaType,
  text: JSON.stringify(schema),
  references: [],
  isNew: false,
  normalize: false,
});
const INT = source('AVRO', { type: 'int' });

/** Only JavaScript's backtracking engine knows the syntax of this pattern. */
function endless(): Promise<unknown> {
  const writer = source('JSON', { patternProperties: { '^(a+)+\\u{21}': {} } });
  return runner.run('incompatibilities', source('JSON', { properties: { ['a'.repeat(60)]: {} } }), writer, 'STRICT');
}

test('a task above the time limit is refused, and the next one runs', async () => {
  const { run } = open({ timeMs: 500 });
  await expect(endless()).rejects.toMatchObject({
    code: 42201,
    message: 'The schema is too complex: it needs more than 500 ms',
  });
  expect(await run('text', INT)).toBe('"int"');
});

test('a task above the memory limit is refused, and the next one runs', async () => {
  const { run } = open({ heapMiB: 48, timeMs: 50_000 });
  const large = source('AVRO', { type: 'int', notes: new Array(1_000_000).fill({}) });
  await expect(run('text', large)).rejects.toThrow('it needs more than 48 MiB');
  expect(await run('text', INT)).toBe('"int"');
});

test('a long task lets others pass, and ends with the last registry', async () => {
  const { run } = open({ timeMs: 100_000 });
  const [long, short] = [endless(), run('text', INT)];
  clock.advance(1_000);
  expect(await short).toBe('"int"');
  close();
  await expect(long).rejects.toThrow('stopping');
});
