import { occurrences, ZERO_UUID } from '../../base/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import type { DeleteTopicsRequest } from '../../wire/messages/index.ts';
import type { MetadataRecord } from '../record.ts';
import type { Topic } from '../topics.ts';
import type { Answer } from './apis.ts';
import type { ControllerContext, Decision } from './context.ts';
import type { MutationRequest } from './mutation-quotas.ts';

type Response = Answer<'deleteTopics'>;
type Result = Response['responses'][number];

interface RequestedTopic {
  readonly name: string | null;
  readonly topicId: string;
}

export const MISSING_TOPIC = {
  errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  errorMessage: 'This server does not host this topic-partition.',
};
export const MISSING_TOPIC_ID = {
  errorCode: ErrorCode.UNKNOWN_TOPIC_ID,
  errorMessage: 'This server does not host this topic ID.',
};

/** DeleteTopics, by name or by id. Also removes the configs of the topics. */
export function deleteTopics(
  context: ControllerContext,
  request: DeleteTopicsRequest & MutationRequest,
): Decision<Response> {
  const { topics } = context.image;
  const byName = request.topicNames.map((name): RequestedTopic => ({ name, topicId: ZERO_UUID }));
  const wanted: readonly RequestedTopic[] = [...request.topics, ...byName];
  if (!context.config.get('delete.topic.enable')) {
    const responses = wanted.map((one) => failure(one, ErrorCode.TOPIC_DELETION_DISABLED, null));
    return { records: [], response: { responses } };
  }

  const times = occurrences(wanted.filter(hasNameOrId).map(keyOf));
  // Invalid and repeated entries are refused regardless of the timeout.
  if (request.timeoutMs <= 0 && [...times.values()].includes(1)) {
    const responses = wanted.map((one) => failure(one, ErrorCode.REQUEST_TIMED_OUT, null));
    return { records: [], response: { responses } };
  }
  const records: MetadataRecord[] = [];
  const deleted: Result[] = [];
  const failed: Result[] = [];
  const reported = new Set<string>();
  const quota = context.mutationQuotas.of(request);
  const remove = ({ id, name, partitions }: Topic): void => {
    const problem = quota.take(context, partitions.length);
    if (problem !== undefined) return void failed.push({ name, topicId: id, ...problem });
    records.push({ type: 'RemoveTopicRecord', value: { topicId: id } });
    deleted.push({ name, topicId: id, errorCode: ErrorCode.NONE });
  };
  for (const one of wanted) {
    const { name, topicId } = one;
    const hasId = topicId !== ZERO_UUID;
    if (name === null && !hasId) {
      failed.push(failure(one, ErrorCode.INVALID_REQUEST, 'Neither topic name nor id were specified.'));
    } else if (name !== null && hasId) {
      failed.push(failure(one, ErrorCode.INVALID_REQUEST, 'You may not specify both topic name and topic id.'));
    } else if ((times.get(keyOf(one)) ?? 0) > 1) {
      if (!reported.has(keyOf(one)))
        failed.push(failure(one, ErrorCode.INVALID_REQUEST, `Duplicate topic ${hasId ? 'id' : 'name'}.`));
      reported.add(keyOf(one));
    } else if (name !== null) {
      const topic = topics.byName(name);
      if (topic === undefined) {
        failed.push({ name, topicId, ...MISSING_TOPIC });
      } else if (times.has(topic.id)) {
        failed.push(
          failure(
            { name, topicId: topic.id },
            ErrorCode.INVALID_REQUEST,
            'The provided topic name maps to an ID that was already supplied.',
          ),
        );
      } else {
        remove(topic);
      }
    } else {
      const topic = topics.byId(topicId);
      if (topic === undefined) failed.push({ name, topicId, ...MISSING_TOPIC_ID });
      else if (times.get(keyOf({ name: topic.name, topicId: ZERO_UUID })) !== 1) remove(topic);
    }
  }
  return { records, response: { throttleTimeMs: quota.throttleTimeMs, responses: [...deleted, ...failed] } };
}

/** Whether an entry has either a name or an id, not both. */
const hasNameOrId = ({ name, topicId }: RequestedTopic): boolean => (name === null) !== (topicId === ZERO_UUID);

/** Key of a requested topic. Names have a prefix, so that they cannot collide with ids. */
function keyOf({ name, topicId }: RequestedTopic): string {
  return name === null ? topicId : `name ${name}`;
}

function failure({ name, topicId }: RequestedTopic, errorCode: number, errorMessage: string | null): Result {
  return { name, topicId, errorCode, errorMessage };
}
