import { describe, expect, test } from '@jest/globals';
import { broker, client } from '../../../test/support/broker.ts';
import { ErrorCode } from '../../wire/index.ts';
import { CreatePartitions, CreateTopics } from '../../wire/messages/index.ts';

const { INVALID_REQUEST, REQUEST_TIMED_OUT } = ErrorCode;

/** Returns the error codes of requests with a timeout of 0. */
async function requests() {
  const wire = await client(await broker());
  const codesOf = (results: readonly { readonly errorCode: number }[]) => results.map(({ errorCode }) => errorCode);
  return {
    async createTopics(...names: string[]) {
      const topics = names.map((name) => ({
        name,
        numPartitions: 1,
        replicationFactor: 1,
        assignments: [],
        configs: [],
      }));
      return codesOf((await wire.request(CreateTopics, 7, { topics, timeoutMs: 0, validateOnly: false })).topics);
    },
    async createPartitions(...names: string[]) {
      const topics = names.map((name) => ({ name, count: 2, assignments: null }));
      return codesOf((await wire.request(CreatePartitions, 3, { topics, timeoutMs: 0, validateOnly: false })).results);
    },
  };
}

describe.each(['createTopics', 'createPartitions'] as const)('%s with a timeout of 0', (api) => {
  test('returns INVALID_REQUEST if every topic is repeated, otherwise REQUEST_TIMED_OUT for each entry', async () => {
    const requested = await requests();
    expect(await requested[api]('a')).toEqual([REQUEST_TIMED_OUT]);
    expect(await requested[api]('a', 'a')).toEqual([INVALID_REQUEST]);
    expect(await requested[api]('a', 'a', 'b')).toEqual([REQUEST_TIMED_OUT, REQUEST_TIMED_OUT, REQUEST_TIMED_OUT]);
  });
});

test('createTopics with a timeout of 0 returns INVALID_REQUEST for __cluster_metadata', async () => {
  const requested = await requests();
  expect(await requested.createTopics('__cluster_metadata')).toEqual([INVALID_REQUEST]);
});
