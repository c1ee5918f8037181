/** Where the releases before Kafka 4 respond in another way that a stock client notices. The suite `answers` compares them with `--as`. */
import { AclOperation, ConfigResourceType } from '../../metadata/index.ts';
import {
  apiKeyOf,
  decodeMessage,
  encodeRequestFrame,
  entryErrors,
  ErrorCode,
  Reader,
  readRequestHeader,
  WireError,
  type Input,
} from '../../wire/index.ts';
import {
  AlterConfigs,
  apis,
  DescribeConfigs,
  DescribeGroups,
  IncrementalAlterConfigs,
  OffsetCommit,
} from '../../wire/messages/index.ts';
import type { BegunRequest } from '../begun-request.ts';
import type { ChangeReply, Interceptor, RunRequest } from '../interceptor.ts';

/** KIP-848 has added them for groups. */
const CONFIG_OPERATIONS = (1 << AclOperation.DescribeConfigs) | (1 << AclOperation.AlterConfigs);

/** The first release with the configs of these resources. */
const FIRST_RELEASES: ReadonlyMap<number, number> = new Map([
  [ConfigResourceType.clientMetrics, 3.7],
  [ConfigResourceType.group, 4],
]);

/** The list of results in each response. */
const RESULTS: ReadonlyMap<number, string> = new Map([
  [DescribeConfigs.request.apiKey, 'results'],
  [AlterConfigs.request.apiKey, 'responses'],
  [IncrementalAlterConfigs.request.apiKey, 'responses'],
]);

/** Only a stable group shows assignments. */
const describeGroups: ChangeReply = (reply) => {
  const answer = reply as Input<typeof DescribeGroups.response>;
  const groups = answer.groups.map((group) => ({
    ...group,
    ...(group.authorizedOperations !== undefined && {
      authorizedOperations: group.authorizedOperations & ~CONFIG_OPERATIONS,
    }),
    members: group.members?.map((member) =>
      group.groupState === 'Stable' ? member : { ...member, memberAssignment: Buffer.alloc(0) },
    ),
  }));
  return { ...answer, groups };
};

const offsetCommit: ChangeReply = (reply) => {
  const answer = reply as Input<typeof OffsetCommit.response>;
  const topics = answer.topics.map((topic) => ({
    ...topic,
    partitions: topic.partitions.map((each) =>
      each.errorCode === ErrorCode.GROUP_ID_NOT_FOUND ? { ...each, errorCode: ErrorCode.ILLEGAL_GENERATION } : each,
    ),
  }));
  return { ...answer, topics };
};

const CHANGES: ReadonlyMap<number, ChangeReply> = new Map([
  [DescribeGroups.request.apiKey, describeGroups],
  [OffsetCommit.request.apiKey, offsetCommit],
]);

export const olderResponses =
  (release: number): Interceptor =>
  (frame, _, run) => {
    const apiKey = apiKeyOf(frame);
    try {
      return (
        (RESULTS.has(apiKey) ? withoutLaterResources(apiKey, frame, release, run) : undefined) ??
        run(CHANGES.get(apiKey))
      );
    } catch (error) {
      if (!(error instanceof WireError)) throw error;
      // The broker refuses a malformed request.
      return run();
    }
  };

/** Refuses the resources that the release does not have. Undefined if the request has none. */
function withoutLaterResources(
  apiKey: number,
  frame: Buffer,
  release: number,
  run: RunRequest,
): BegunRequest | undefined {
  const [api, field] = [apis.get(apiKey), RESULTS.get(apiKey)];
  if (api === undefined || field === undefined) return undefined;
  const header = readRequestHeader(new Reader(frame), () => api.request.flexibleSince);
  const { apiVersion: version } = header;
  if (version < api.request.versions[0] || version > api.request.versions[1]) return undefined;
  const request = decodeMessage(api.request, version, frame, header.bodyAt) as {
    resources: { resourceType: number }[];
  };
  const later = request.resources.filter(({ resourceType }) => release < (FIRST_RELEASES.get(resourceType) ?? 0));
  if (later.length === 0) return undefined;
  const error = {
    errorCode: ErrorCode.INVALID_REQUEST,
    errorMessage: `Kafka ${release.toFixed(1)} has no configs for this type of resource`,
  };
  const resultsOf = (reply: unknown): unknown[] => (reply as Record<string, unknown[]>)[field] ?? [];
  const refused = resultsOf(entryErrors(api, version, { resources: later }, error));
  const rest = { ...request, resources: request.resources.filter((each) => !later.includes(each)) };
  const rewritten = Buffer.concat(encodeRequestFrame(api.request, version, header, rest)).subarray(4);
  return run((reply) => ({ ...(reply as object), [field]: [...resultsOf(reply), ...refused] }), rewritten);
}
