/**
 * StreamsGroupHeartbeat v0-1: joins or leaves a streams group, reports running tasks and receives the assignment (KIP-1071).
 * Creates the internal topics of the topology. v1 has the acceptable recovery lag and the status for missing client tags.
 */
import type { Clock } from '../../base/index.ts';
import { StreamsStatus } from '../../groups/index.ts';
import { isValidTopicName } from '../../metadata/index.ts';
import { ErrorCode, errorResponse } from '../../wire/index.ts';
import { StreamsGroupHeartbeat } from '../../wire/messages/index.ts';
import type { TopicCreation } from '../auto-topics.ts';
import type { GroupCoordinator } from '../coordinators/group-coordinator.ts';
import { streamsDisabled, type StreamsProtocol } from '../coordinators/streams-protocol.ts';
import { StreamsTopics, topicsOfTopology } from '../coordinators/streams-topics.ts';
import { isInternalTopic } from '../internal-topics.ts';
import { route, type Route } from '../route.ts';

interface Services extends StreamsProtocol {
  readonly groups: GroupCoordinator;
  readonly autoTopics: TopicCreation;
  readonly clock: Clock;
}

export function streamsGroupHeartbeat(services: Services): Route {
  const topics = new StreamsTopics(services.autoTopics, services.clock);
  return route(StreamsGroupHeartbeat, { versions: [0, 1] }, async (request, context) => {
    const refusal = streamsDisabled(services) ?? refusalOfTopics(topicsOfTopology(request.topology));
    if (refusal !== undefined) return errorResponse(StreamsGroupHeartbeat, context.version, request, refusal);
    const answer = await services.groups.request('streamsGroupHeartbeat', request.groupId, request, context);
    if (typeof answer === 'number') return errorResponse(StreamsGroupHeartbeat, context.version, request, answer);
    const { missingTopics = [], heartbeatIntervalMs, status } = answer;
    const problem =
      missingTopics.length > 0 ? topics.create(missingTopics, context, 2 * heartbeatIntervalMs) : undefined;
    return {
      ...answer,
      status: (status ?? []).map(({ statusCode, statusDetail }) => {
        const hasProblem = problem !== undefined && statusCode === StreamsStatus.missingInternalTopics;
        return { statusCode, statusDetail: shortened(hasProblem ? `${statusDetail}; ${problem}` : statusDetail) };
      }),
    };
  });
}

/** A string in a response has at most 32,767 bytes, and a UTF-16 code unit needs up to three. */
const MAX_TEXT_LENGTH = 10_000;

/** For texts that list topics of the topology. */
const shortened = (text: string): string =>
  text.length > MAX_TEXT_LENGTH ? `${text.slice(0, MAX_TEXT_LENGTH)}...` : text;

function refusalOfTopics(names: readonly string[]): { errorCode: number; errorMessage: string } | undefined {
  const errorCode = ErrorCode.STREAMS_INVALID_TOPOLOGY;
  const internal = names.filter(isInternalTopic).join(',');
  if (internal !== '')
    return {
      errorCode,
      errorMessage: `Use of Kafka internal topics ${internal} in a Kafka Streams topology is prohibited.`,
    };
  const invalid = names.filter((name) => !isValidTopicName(name));
  if (invalid.length === 0) return undefined;
  return { errorCode, errorMessage: `Topic names ${shortened(invalid.join(','))} are not valid topic names.` };
}
