import { expect, test } from '@jest/globals';
import { CommitTimeoutError, CoordinatorLoadInProgressError, NotCoordinatorError } from '../../coordinator/index.ts';
import type { GroupReply, GroupRequest } from '../../groups/index.ts';
import type { MetadataDelta, MetadataImage } from '../../metadata/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { ConnectionContext } from '../connections/connection-context.ts';
import { groupCoordinator } from './group-coordinator.ts';
import { heartbeat } from '../handlers/heartbeat.ts';
import type { RequestContext } from '../route.ts';

const connection = new ConnectionContext({ id: 1, listener: 'PLAINTEXT', clientAddress: '127.0.0.1' });
const context = { version: 9, clientId: 'app', connection } as unknown as RequestContext;

function coordinatorOf(shard: {
  readonly loading?: Promise<void>;
  readonly canCommit: boolean;
  readonly reply: (partition: number) => Promise<GroupReply>;
}) {
  const apis: string[] = [];
  const shards = {
    topic: '__consumer_offsets',
    partitions: [0, 1],
    loading: () => shard.loading,
    canCommit: () => shard.canCommit,
    request(partition: number, { api, request }: GroupRequest) {
      apis.push('isLate' in request && request.isLate ? `${api}, late` : api);
      return shard.reply(partition);
    },
  };
  const groups = groupCoordinator(shards, {
    isElected: () => true,
    current: () => undefined,
    hasOfflineLog: () => false,
    partitionsWhenCreated: () => 1,
  });
  return { groups, apis, shards };
}

test('without enough in-sync replicas, offset commits are refused at once, and heartbeats are answered', async () => {
  const reply = (): Promise<GroupReply> => Promise.resolve({ api: 'heartbeat', response: { errorCode: 0 } });
  const { groups, apis } = coordinatorOf({ canCommit: false, reply });
  const commit = { groupId: 'g', generationIdOrMemberEpoch: -1, memberId: '', groupInstanceId: null, topics: [] };
  expect(await groups.request('offsetCommit', 'g', { ...commit, retentionTimeMs: -1 }, context)).toBe(
    ErrorCode.COORDINATOR_NOT_AVAILABLE,
  );
  const heartbeat = { groupId: 'g', generationId: 1, memberId: 'm', groupInstanceId: null };
  expect(await groups.request('heartbeat', 'g', heartbeat, context)).toEqual({ errorCode: 0 });
  expect(apis).toEqual(['heartbeat']);
});

test('a request whose records are not committed in time returns COORDINATOR_NOT_AVAILABLE', async () => {
  const { groups } = coordinatorOf({ canCommit: true, reply: () => Promise.reject(new CommitTimeoutError('late')) });
  const heartbeat = { groupId: 'g', generationId: 1, memberId: 'm', groupInstanceId: null };
  expect(await groups.request('heartbeat', 'g', heartbeat, context)).toBe(ErrorCode.COORDINATOR_NOT_AVAILABLE);
});

test('a list of all groups leaves out a shard that moved to another broker during the request', async () => {
  const request = { statesFilter: [], typesFilter: [] };
  const response = { errorCode: 0, groups: [{ groupId: 'g', protocolType: 'consumer' }] };
  const { groups, shards } = coordinatorOf({
    canCommit: true,
    reply: (partition) =>
      partition === 0
        ? Promise.reject(new NotCoordinatorError('moved'))
        : Promise.resolve({ api: 'listGroups', response }),
  });
  const listing = groups.requestFromAll('listGroups', request, context);
  shards.partitions = [1];
  expect(await listing).toEqual([response]);
});

test('a heartbeat to a group that is loading has no error', async () => {
  const { groups } = coordinatorOf({
    canCommit: true,
    reply: () => Promise.reject(new CoordinatorLoadInProgressError('loading')),
  });
  const request = { groupId: 'g', generationId: 1, memberId: 'm', groupInstanceId: null };
  expect(await heartbeat({ groups }).handle(request, context, undefined)).toEqual({ errorCode: ErrorCode.NONE });
});

test('offsets of deleted topics are deleted at once, or when the group coordinator has been loaded', async () => {
  const reply = (): Promise<GroupReply> => Promise.resolve({ api: 'topicsDeleted', response: {} });
  const topics = [{ name: 'orders', id: 'cAbYpg-uRrSeOaX9kpTiAQ' }];
  const delta = { topics: { deleted: topics } } as unknown as MetadataDelta;
  const loaded = coordinatorOf({ canCommit: true, reply });
  loaded.groups.follow(delta, {} as MetadataImage);
  expect(loaded.apis).toEqual(['topicsDeleted', 'topicsDeleted']);
  let finish = (): void => {};
  const loading = coordinatorOf({ canCommit: true, reply, loading: new Promise((resolve) => (finish = resolve)) });
  loading.groups.follow(delta, {} as MetadataImage);
  expect(loading.apis).toEqual([]);
  finish();
  await new Promise((resolve) => setImmediate(resolve));
  expect(loading.apis).toEqual(['topicsDeleted, late', 'topicsDeleted, late']);
});
