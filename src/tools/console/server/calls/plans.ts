/** Reads the requests of the dialogs for the plans of `client/admin`. */
import { counted } from '../../../../base/index.ts';
import {
  canDeleteRecords,
  partitionsOf,
  planConfigChange,
  planEmptying,
  planGroupDeletion,
  planReset,
  planSkip,
  planTopicDeletion,
  type Client,
  type ConfigPreview,
  type DeletionPreview,
  type ResetPreview,
  type ResetStrategy,
  type TopicPartition,
} from '../../../../client/index.ts';
import type { PlanCalls } from '../../api.ts';
import type { Handlers } from '../call.ts';
import { Fields, INT32_MAX } from '../fields.ts';
import { unprotected } from '../internal-topics.ts';
import { Refusal } from '../refusal.ts';
import { ownerIn } from './cluster.ts';
import { recordCalls } from './records.ts';
import { pathOf } from './schemas.ts';

/** The default of `max.poll.records`. */
const POLL_RECORDS = 500;

function strategyIn(input: Fields): ResetStrategy {
  const to = input.oneOf('to', ['earliest', 'latest', 'offset', 'time', 'shift']);
  if (to === 'offset') return { to, offset: input.whole('value') };
  if (to === 'time') return { to, timestampMs: input.whole('value') };
  return to === 'shift' ? { to, by: input.whole('value', -Number.MAX_SAFE_INTEGER) } : { to };
}

async function partitionsIn(client: Client, input: Fields): Promise<TopicPartition[] | undefined> {
  if (input.has('partitions') && !input.has('topic')) throw new Refusal('invalid', 'single partitions need a topic');
  if (!input.has('topic')) return undefined;
  const topic = input.text('topic');
  return input.has('partitions')
    ? input.ids('partitions').map((partition) => ({ topic, partition }))
    : partitionsOf(client, [topic]);
}

/** Rejects if the topic is internal. */
const topicIn = async (client: Client, input: Fields): Promise<{ topic: string; topicId: string | undefined }> => ({
  topic: await unprotected(client, input.text('topic'), { deletes: true }),
  topicId: input.topicId(),
});

export const planCalls: Handlers<keyof PlanCalls | 'confirm'> = {
  planReset: ({ plans, actionClient: client }, input) =>
    plans.plan<ResetPreview>(async (earlier) => {
      const request = {
        group: input.text('group'),
        strategy: strategyIn(input),
        partitions: await partitionsIn(client, input),
      };
      const change = await planReset(client, request, earlier);
      if (change.shown.offsets.length === 0) throw new Refusal('invalid', 'the group has no offsets: choose a topic');
      return change;
    }),

  planSkip: (session, input) =>
    session.plans.plan(async () => {
      const copyTo = input.has('copyTo') ? input.text('copyTo') : undefined;
      const change = await planSkip(session.actionClient, {
        group: input.text('group'),
        topic: input.has('topic') ? input.text('topic') : undefined,
        partition: input.optionalWhole('partition', 0, INT32_MAX),
        first: input.optionalWhole('first'),
        offset: input.optionalWhole('offset'),
        copyTo: copyTo && (await unprotected(session.actionClient, copyTo)),
      });
      const { place, first: offset } = change.shown;
      const query = { ...place, offset, order: 'oldest', limit: POLL_RECORDS };
      const rows = offset === undefined ? [] : (await recordCalls.records(session, new Fields(query))).rows;
      return { ...change, shown: { ...change.shown, rows } };
    }),

  planEmptyTopic: ({ plans, actionClient: client }, input) =>
    plans.plan(async () => planEmptying(client, await topicIn(client, input))),

  planDeleteTopic: ({ plans, sampler, actionClient: client }, input) =>
    plans.plan<DeletionPreview>(async (earlier) => {
      const seen = await topicIn(client, input);
      return planTopicDeletion(client, { ...seen, hasProducers: (sampler.rateOf(seen.topic) ?? 0) > 0 }, earlier);
    }),

  planDeleteGroup: ({ plans, actionClient }, input) =>
    plans.plan(() => planGroupDeletion(actionClient, input.text('group'))),

  planDeleteSubject: (session, input) =>
    session.plans.plan(async () => {
      const [registry, subject] = [await session.registry(), input.text('subject')];
      const versions = await registry.request<number[]>('GET', `${pathOf(subject)}/versions`);
      const effects = [`This deletes ${counted(versions.length, 'version')}. Records with their ids stay readable.`];
      return {
        shown: { effects, losesRecords: true },
        basis: versions,
        run: () => registry.request('DELETE', pathOf(subject)).then(() => `Deleted ${subject}.`),
      };
    }),

  planConfig: ({ plans, actionClient: client }, input) =>
    plans.plan<ConfigPreview>(async (earlier) => {
      const name = input.text('config');
      const change = input.has('value')
        ? ({ operation: 'set', name, value: input.text('value') } as const)
        : ({ operation: 'delete', name } as const);
      const request = { ...ownerIn(input), topicId: input.topicId(), changes: [change] };
      if (request.type === 'topic' && canDeleteRecords(request))
        await unprotected(client, request.name, { deletes: true });
      return planConfigChange(client, request, earlier);
    }),

  confirm: ({ plans, sampler }, input) => plans.confirm(input.text('planId')).finally(() => sampler.outdate()),
};
