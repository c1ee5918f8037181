import { expect, test } from '@jest/globals';
import type { Answer } from '../model/calls.ts';
import { REHEARSAL, runProgram, type Network } from './table.ts';

const LISTENERS = new Map([
  ['kafka:9092', 'other'],
  ['registry:8081', 'other'],
  ['zookeeper:2181', 'zookeeper'],
] as const);

const network: Network = {
  ...REHEARSAL,
  listenerAt: ({ host, port }) => LISTENERS.entries().find(([address]) => address === `${host}:${port}`)?.[1],
  request: ({ url }) => Promise.resolve(new Response('[]', { status: url.endsWith('/subjects') ? 200 : 404 })),
};

function run(line: string, input = ''): Promise<Answer | undefined> {
  const [name = '', ...args] = line.split(' ');
  const read = (): Promise<undefined> => Promise.resolve(undefined);
  return runProgram({ name, path: name, args, environment: {}, input: () => Buffer.from(input), read }, network);
}

test.each([
  ['nc -z -w 1 kafka 9092', 0],
  ['nc -z kafka 9093', 1],
  ['cub zk-ready zookeeper:2181/shop 9', 0],
  ['cub sr-ready registry 8081 9', 0],
  ['dub wait registry 8082 9', 1],
  ['wget -q --spider http://registry:8081/subjects', 0],
  ['wget -q -O /dev/null registry:8081/other', 8],
  ['wget --spider http://registry', 4],
  ['wait-for-it -h kafka -p 9092', 0],
  ['dockerize -wait tcp://kafka:9092 -wait tcp://kafka:9093', 1],
])('%s asks for the port, and ends with %d', async (line, status) => {
  expect(await run(line)).toMatchObject({ status });
});

test('only ZooKeeper answers its four-letter words', async () => {
  expect(await run('nc zookeeper 2181', 'ruok')).toMatchObject({ stdout: 'imok' });
  expect(await run('nc kafka 9092', 'ruok')).toBeUndefined();
});

test.each(['wget http://registry:8081/subjects', 'nc -l 9092', 'kcat -C -b kafka:9092', 'openssl version'])(
  '%s has no answer',
  async (line) => {
    expect(await run(line)).toBeUndefined();
  },
);
