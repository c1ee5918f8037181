import { expect, test } from '@jest/globals';
import type { FaultDecision, FaultRequest } from '../../src/test-kit/index.ts';
import { ErrorCode } from '../../src/wire/index.ts';
import { batchOf, broker, client, produceTo } from '../support/broker.ts';

test('`when` selects among the requests of a rule, before `times` counts them', async () => {
  const started = await broker({ topics: ['orders'] });
  const wire = await client(started);
  started.addFault({ api: 'Produce', when: ({ body }) => body['acks'] === 1, error: 'INVALID_RECORD', times: 1 });
  const codes: number[] = [];
  for (const acks of [-1, 1, 1]) codes.push((await produceTo(wire, 'orders', batchOf(['tea']), { acks })).errorCode);
  expect(codes).toEqual([ErrorCode.NONE, ErrorCode.INVALID_RECORD, ErrorCode.NONE]);
});

test('a function chooses the effect on each request', async () => {
  const started = await broker({ topics: ['orders'] });
  const wire = await client(started);
  const seen: FaultRequest[] = [];
  const fault = started.addFault((request) => seen.push(request) === 2 && { error: 'REQUEST_TIMED_OUT' });
  for (const value of ['tea', 'cake', 'pie']) await produceTo(wire, 'orders', batchOf([value]));
  expect(await started.records('orders')).toMatchObject([{ value: 'tea' }, { value: 'pie' }]);
  expect(seen[0]).toMatchObject({ api: 'Produce', nodeId: 1, topics: ['orders'], partitions: [{ partition: 0 }] });
  expect(fault.count).toBe(1);
});

test.each<[string, unknown]>([
  ['SyntaxError', (): unknown => JSON.parse('{')],
  ['its result has no eror', () => ({ eror: 'REQUEST_TIMED_OUT' })],
  ['must be of type object, not boolean', () => true],
  ['when must return true or false', { when: () => Promise.resolve(false), close: 'before' }],
])('a wrong function fails the test, not the request: %s', async (message, wrong) => {
  const started = await broker({ topics: ['orders'] });
  const fault = started.addFault(wrong as FaultDecision);
  expect(await produceTo(await client(started), 'orders', batchOf(['tea']))).toMatchObject({ errorCode: 0 });
  await expect(fault.wait()).rejects.toThrow(message);
  expect(() => fault.count).toThrow(message);
});

test('async functions and unknown brokers are refused at once', async () => {
  const started = await broker();
  expect(() => started.addFault((async () => false) as never)).toThrow('must not be async');
  expect(() => started.addFault({ nodeId: 2, delay: 1 })).toThrow('there is no broker 2, only 1');
});
