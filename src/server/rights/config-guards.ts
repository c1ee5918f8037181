import { ConfigResourceType, type AclOperation } from '../../metadata/index.ts';
import { entryErrors, ErrorCode } from '../../wire/index.ts';
import { AlterConfigs, DescribeConfigs, IncrementalAlterConfigs } from '../../wire/messages/index.ts';
import { divide, guard, type Guard } from './guard.ts';
import type { Rights } from './rights.ts';

interface Resource {
  readonly resourceType: number;
  readonly resourceName: string;
}

const { topic, group, broker, brokerLogger, clientMetrics } = ConfigResourceType;
const onCluster: readonly number[] = [broker, brokerLogger, clientMetrics];

/** Configs of brokers, loggers and client metrics require rights on the cluster. The handler refuses unknown types. */
function allows(rights: Rights, operation: AclOperation, { resourceType, resourceName }: Resource): boolean {
  if (resourceType === topic) return rights.allows(operation, 'Topic', resourceName);
  if (resourceType === group) return rights.allows(operation, 'Group', resourceName);
  return !onCluster.includes(resourceType) || rights.allowsOnCluster(operation);
}

function refusal({ resourceType }: Resource): { errorCode: number; errorMessage: string } {
  const [errorCode, kind] =
    resourceType === topic
      ? [ErrorCode.TOPIC_AUTHORIZATION_FAILED, 'Topic']
      : resourceType === group
        ? [ErrorCode.GROUP_AUTHORIZATION_FAILED, 'Group']
        : [ErrorCode.CLUSTER_AUTHORIZATION_FAILED, 'Cluster'];
  return { errorCode, errorMessage: `${kind} authorization failed.` };
}

/** The guards of APIs for configs. */
export const configGuards: readonly Guard[] = [
  guard(DescribeConfigs, (request, rights) => {
    const [resources, denied] = divide(request.resources, (each) => allows(rights, 'DescribeConfigs', each));
    if (denied.length === 0) return { request };
    const refused = denied.flatMap(
      (each) => entryErrors(DescribeConfigs, rights.version, { resources: [each] }, refusal(each)).results,
    );
    return {
      request: { ...request, resources },
      complete: (reply) => ({ ...reply, results: [...reply.results, ...refused] }),
    };
  }),
  guard(AlterConfigs, (request, rights) => {
    const [resources, denied] = divide(request.resources, (each) => allows(rights, 'AlterConfigs', each));
    if (denied.length === 0) return { request };
    return {
      request: { ...request, resources },
      complete: (reply) => ({
        ...reply,
        responses: [
          ...reply.responses,
          ...denied.flatMap(
            (each) => entryErrors(AlterConfigs, rights.version, { resources: [each] }, refusal(each)).responses,
          ),
        ],
      }),
    };
  }),
  guard(IncrementalAlterConfigs, (request, rights) => {
    const [resources, denied] = divide(request.resources, (each) => allows(rights, 'AlterConfigs', each));
    if (denied.length === 0) return { request };
    return {
      request: { ...request, resources },
      complete: (reply) => ({
        ...reply,
        responses: [
          ...reply.responses,
          ...denied.flatMap(
            (each) =>
              entryErrors(IncrementalAlterConfigs, rights.version, { resources: [each] }, refusal(each)).responses,
          ),
        ],
      }),
    };
  }),
];
