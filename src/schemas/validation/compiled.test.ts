import { expect, test } from '@jest/globals';
import { SimulatedClock } from '../../base/index.ts';
import type { RegistryState, Version } from '../registry/index.ts';
import { CompiledSchemas } from './compiled.ts';
import { LongRuns } from './long-runs.ts';

test('a compilation that has failed is tried again later', async () => {
  const clock = new SimulatedClock();
  const compiled = new CompiledSchemas(clock);
  const references = [{ name: 'id.json', subject: 'id', version: 1 }];
  const version = {
    subject: 'order',
    schemaType: 'JSON',
    schema: '{"$ref":"id.json"}',
    references,
  } as unknown as Version;
  const stateWith = (referenced?: object) => ({ version: () => referenced }) as unknown as RegistryState;
  await compiled.of(stateWith(), version);
  expect(compiled.of(stateWith(), version)).toBe('version 1 of id is not registered');
  clock.advance(1_000);
  const complete = stateWith({ schema: '{}', references: [] });
  await compiled.of(complete, version);
  expect(compiled.of(complete, version)).toHaveProperty('check');
});

test('work that has used up its time is followed by a pause', () => {
  const clock = new SimulatedClock();
  const runs = new LongRuns(clock);
  expect(runs.run(10, () => /^(a+)+$/.test(`${'a'.repeat(60)}!`))).toBe('takes more than 10 ms');
  expect(runs.run(1_000, () => 1)).toMatch(/needs more time/);
  clock.advance(40);
  expect(runs.run(1_000, () => 1)).toEqual({ value: 1 });
});
