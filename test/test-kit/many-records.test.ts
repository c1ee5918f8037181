/** The brokers of parallel tests share a thread, so a call for many records must not block it. */
import { expect, jest, test } from '@jest/globals';
import { controlApp } from '../../src/test-kit/control/control-app.ts';
import type { RecordMatch, RecordWaitOptions } from '../../src/test-kit/index.ts';
import { broker } from '../support/broker.ts';

jest.setTimeout(60_000);

const numbers = (count: number): string[] => Array.from({ length: count }, (_, i) => String(i));

/** Finds the highest number of calls of `note` in one turn of the event loop. */
class CallsPerTurn {
  highest = 0;
  #calls = 0;

  note(): void {
    if (this.#calls++ === 0) setImmediate(() => (this.#calls = 0));
    this.highest = Math.max(this.highest, this.#calls);
  }
}

test.each<[string, (match: RecordMatch) => RecordMatch | RecordMatch[], RecordWaitOptions]>([
  ['one match', (match) => match, {}],
  ['a list', (match) => [match], {}],
  ['a list in any order', (match) => [match], { ordered: false }],
])('a wait for %s divides its comparisons among turns', async (_, wanted, options) => {
  const started = await broker({ records: { lines: numbers(100) } });
  const calls = new CallsPerTurn();
  const slowMatch = (): boolean => {
    calls.note();
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1);
    return false;
  };
  await expect(started.waitForRecords('lines', wanted(slowMatch), { ...options, timeout: 0 })).rejects.toThrow('100');
  expect(calls.highest).toBeLessThan(50);
});

test('produce divides the encoding among turns', async () => {
  const calls = new CallsPerTurn();
  const value = { toJSON: () => (calls.note(), 'text') };
  const started = await broker();
  expect(await started.produce('lines', new Array<{ value: object }>(5_000).fill({ value }))).toHaveLength(5_000);
  expect(calls.highest).toBeLessThan(2_500);
});

test('the control API returns a long list whole, and names an invalid item of one', async () => {
  const app = controlApp(await broker());
  const headers = { 'content-type': 'application/json', host: 'localhost' };
  const post = async (path: string, body: object): Promise<Response> =>
    app.request(path, { method: 'POST', headers, body: JSON.stringify({ topic: 'lines', ...body }) });
  const values = numbers(6_000).map((number) => `"${number}" ☕🍵`);
  const refused = await post('/produce', { records: [...values, { value: '', partition: -1 }] });
  expect(await refused.json()).toMatchObject({ error: 'records.6000.partition is -1: it must be at least 0' });
  await post('/produce', { records: values });
  const response = await post('/records', {});
  const text = await response.text();
  expect(response.headers.get('content-length')).toBe(String(Buffer.byteLength(text)));
  expect((JSON.parse(text) as { records: { value: string }[] }).records.map(({ value }) => value)).toEqual(values);
});
