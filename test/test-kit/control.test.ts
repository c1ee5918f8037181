import { setTimeout as sleep } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, test } from '@jest/globals';
import { silentLogger } from '../../src/base/index.ts';
import { startBroker, type TestBroker } from '../../src/test-kit/index.ts';
import { controlApp } from '../../src/test-kit/control/control-app.ts';
import { broker } from '../support/broker.ts';

const json = { host: '127.0.0.1:9405', 'content-type': 'application/json' };

function api(started: TestBroker): (path: string, body?: object, headers?: Record<string, string>) => Promise<unknown> {
  const app = controlApp(started);
  return async (path, body = {}, headers = json) => {
    const answer = await app.request(path, { method: 'POST', headers, body: JSON.stringify(body) });
    return { status: answer.status, ...((await answer.json()) as object) };
  };
}

test('a test in any language controls the broker over HTTP', async () => {
  const post = api(await broker({ topics: ['orders'] }));
  await post('/produce', { topic: 'orders', records: ['coffee', { key: '1', value: { drink: 'tea' } }] });
  const match = { value: { drink: 'tea' } };
  expect(await post('/waitForRecords', { topic: 'orders', match })).toMatchObject({
    records: [{ key: '1', offset: 1 }],
  });
  expect(await post('/clock/advance', { duration: '1 day' })).toMatchObject({ ahead: 86_400_000 });
  const { fault } = (await post('/addFault', { api: 'Produce', delay: 1 })) as { fault: string };
  expect(await post('/fault/wait', { fault, timeout: 0 })).toMatchObject({ status: 400, error: expect.any(String) });
  expect(await post('/reset')).toEqual({ status: 200 });
  expect(await post('/records', { topic: 'orders' })).toMatchObject({ records: [] });
});

test('a fork is controlled with its id', async () => {
  const post = api(await broker({ records: { orders: ['coffee'] } }));
  const { broker: id } = (await post('/fork')) as { broker: string };
  await post(`/produce?broker=${id}`, { topic: 'orders', records: ['tea'] });
  expect(await post('/records', { topic: 'orders' })).toMatchObject({ records: [{ value: 'coffee' }] });
  expect(await post(`/stop?broker=${id}`)).toEqual({ status: 200 });
  expect(await post(`/records?broker=${id}`, { topic: 'orders' })).toMatchObject({ status: 404 });
});

test('a stopped fork is freed, and the ids of its faults stay valid', async () => {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as () => void;
  // A broker refers to its logger.
  const loggers: WeakRef<object>[] = [];
  const fork = (): Promise<TestBroker> => {
    const logger = { ...silentLogger };
    loggers.push(new WeakRef(logger));
    return startBroker({ logger });
  };
  const post = api({ ...(await broker()), fork });
  // Caches of V8 and of modules can hold the objects of one run.
  for (let run = 0; run < 3; run++) {
    const { broker: id } = (await post('/fork')) as { broker: string };
    const { fault } = (await post('/addFault', { broker: id, delay: 1 })) as { fault: string };
    await post('/stop', { broker: id });
    expect(await post('/fault/wait', { fault, count: 0 })).toEqual({ status: 200, count: 0 });
    expect(await post('/fault/wait', { fault })).toMatchObject({ code: 'failed' });
    expect(await post('/fault/remove', { fault })).toEqual({ status: 200 });
  }
  const areAllKept = (): boolean => loggers.every((logger) => logger.deref() !== undefined);
  for (let tries = 0; tries < 10 && areAllKept(); tries++) {
    await sleep(50);
    collect();
  }
  expect([areAllKept(), await post('/warnings')]).toEqual([false, { status: 200 }]);
});

test('a removed snapshot is unknown', async () => {
  const post = api(await broker());
  const { snapshot } = (await post('/snapshot')) as { snapshot: string };
  expect(await post('/snapshot/remove', { snapshot })).toEqual({ status: 200 });
  expect(await post('/restore', { snapshot })).toMatchObject({ status: 404 });
});

test('mistakes, and requests that a web page could send, are refused', async () => {
  const post = api(await broker());
  expect(await post('/records')).toEqual({ status: 400, code: 'invalid', error: 'records needs topic' });
  expect(await post('/records', { topic: 1 })).toEqual({
    status: 400,
    code: 'invalid',
    error: 'topic must be of type string, not number',
  });
  expect(await post('/waitForRecords', { topic: 'orders', counts: 1 })).toEqual({
    status: 400,
    code: 'invalid',
    error: 'waitForRecords has no counts: write count',
  });
  expect(await post('/restore', { snapshot: 'x' })).toMatchObject({ status: 404 });
  expect(await post('/reset', {}, { ...json, host: 'pages.example' })).toMatchObject({ status: 403 });
  expect(await post('/reset', {}, { ...json, 'content-type': 'text/plain' })).toMatchObject({ status: 415 });
});
