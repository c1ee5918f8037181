/** Reads the requests of the dialogs for the plans of `client/admin`. */
import { counted } from '../../../../base/index.ts';
import {
  canDeleteRecords,
  planAbort,
  planConfigChange,
  planEmptying,
  planGroupDeletion,
  planReset,
  planSkip,
  planTopicDeletion,
  type AbortPreview,
  type ConfigPreview,
  type DeletionPreview,
  type ResetPreview,
  type ResetStrategy,
} from '../../../../admin/index.ts';
import { partitionsOf, type Client, type TopicPartition } from '../../../../client/index.ts';
import type { PlanCalls } from '../../api.ts';
import type { Handlers } from '../call.ts';
import { configValue } from '../config-values.ts';
import type { Input } from '../inputs.ts';
import { unprotected } from '../internal-topics.ts';
import { Refusal } from '../refusal.ts';
import { recordCalls } from './records.ts';
import { pathOf } from './schemas.ts';

/** The default of `max.poll.records`. */
const POLL_RECORDS = 500;

function strategyIn(input: Input<'planReset'>): ResetStrategy {
  if (!('value' in input)) return { to: input.to };
  const { to, value } = input;
  return to === 'offset' ? { to, offset: value } : to === 'time' ? { to, timestampMs: value } : { to, by: value };
}

async function partitionsIn(
  client: Client,
  { topic, partitions }: Input<'planReset'>,
): Promise<TopicPartition[] | undefined> {
  if (topic !== undefined)
    return partitions?.map((partition) => ({ topic, partition })) ?? partitionsOf(client, [topic]);
  if (partitions !== undefined) throw new Refusal('invalid', 'single partitions need a topic');
  return undefined;
}

/** Rejects if the topic is internal. */
const topicIn = async (client: Client, input: Input<'planEmptyTopic'>): Promise<typeof input> => ({
  ...input,
  topic: await unprotected(client, input.topic, { deletes: true }),
});

export const planCalls: Handlers<keyof PlanCalls | 'confirm'> = {
  planReset: ({ plans, actionClient: client }, input) =>
    plans.plan<ResetPreview>(async (earlier) => {
      const request = {
        group: input.group,
        strategy: strategyIn(input),
        partitions: await partitionsIn(client, input),
      };
      const change = await planReset(client, request, earlier);
      if (change.shown.offsets.length === 0) throw new Refusal('invalid', 'the group has no offsets: choose a topic');
      return change;
    }),

  planSkip: (session, input) =>
    session.plans.plan(async () => {
      const copyTo = input.copyTo && (await unprotected(session.actionClient, input.copyTo));
      const change = await planSkip(session.actionClient, { ...input, copyTo });
      const { place, first: offset } = change.shown;
      const query = { offset, order: 'oldest', limit: POLL_RECORDS } as const;
      const rows =
        place && offset !== undefined ? (await recordCalls.records(session, { ...place, ...query })).rows : [];
      return { ...change, shown: { ...change.shown, rows } };
    }),

  planEmptyTopic: ({ plans, actionClient: client }, input) =>
    plans.plan(async () => planEmptying(client, await topicIn(client, input))),

  planDeleteTopic: ({ plans, sampler, actionClient: client }, input) =>
    plans.plan<DeletionPreview>(async (earlier) => {
      const seen = await topicIn(client, input);
      return planTopicDeletion(client, { ...seen, hasProducers: (sampler.rateOf(seen.topic) ?? 0) > 0 }, earlier);
    }),

  planDeleteGroup: ({ plans, actionClient }, input) => plans.plan(() => planGroupDeletion(actionClient, input.group)),

  planAbort: ({ plans, actionClient }, { id, startMs }) =>
    plans.plan<AbortPreview>((earlier) => planAbort(actionClient, { id, startTimeMs: startMs }, earlier)),

  planDeleteSubject: (session, input) =>
    session.plans.plan(async () => {
      const registry = await session.registry();
      const subject = input.subject;
      const versions = await registry.request<number[]>('GET', `${pathOf(subject)}/versions`);
      const effects = [`This deletes ${counted(versions.length, 'version')}. Records with their ids stay readable.`];
      return {
        shown: { effects, losesRecords: true },
        basis: versions,
        run: () => registry.request('DELETE', pathOf(subject)).then(() => `Deleted ${subject}.`),
      };
    }),

  planConfig: ({ plans, actionClient: client }, { config: name, value, ...owner }) =>
    plans.plan<ConfigPreview>(async (earlier) => {
      const change =
        value === null
          ? ({ operation: 'delete', name } as const)
          : ({ operation: 'set', name, value: configValue(name, value) } as const);
      const request = { ...owner, changes: [change] };
      if (request.type === 'topic' && canDeleteRecords(request))
        await unprotected(client, request.name, { deletes: true });
      return planConfigChange(client, request, earlier);
    }),

  confirm: ({ plans, sampler }, input) => plans.confirm(input.planId).finally(() => sampler.outdate()),
};
