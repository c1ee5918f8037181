import type { AclOperation } from '../../metadata/index.ts';
import { ErrorCode, errorResponse, type MessagePair } from '../../wire/index.ts';
import {
  AddRaftVoter,
  AlterClientQuotas,
  AlterPartitionReassignments,
  AlterReplicaLogDirs,
  AlterUserScramCredentials,
  CreateAcls,
  DeleteAcls,
  DescribeAcls,
  DescribeClientQuotas,
  DescribeCluster,
  DescribeLogDirs,
  DescribeQuorum,
  DescribeUserScramCredentials,
  ElectLeaders,
  ListConfigResources,
  ListPartitionReassignments,
  RemoveRaftVoter,
  UnregisterBroker,
  UnregisterController,
  UpdateFeatures,
  type DescribeClusterRequest,
} from '../../wire/messages/index.ts';
import { guard, type Guard, type GuardResult } from './guard.ts';
import type { Rights } from './rights.ts';

const errorCode = ErrorCode.CLUSTER_AUTHORIZATION_FAILED;
export const denied = { errorCode, errorMessage: 'Cluster authorization failed.' };

/** The guard of an API that requires one operation on the cluster. */
export const needs = (operation: AclOperation, api: MessagePair): Guard =>
  guard(api, (request, rights) =>
    rights.allowsOnCluster(operation) ? { request } : { reply: errorResponse(api, rights.version, request, denied) },
  );

/** Every client may describe the cluster; only the bit field of authorized operations requires Describe. */
export function describeCluster(
  request: DescribeClusterRequest,
  rights: Rights,
): GuardResult<typeof DescribeCluster.request, typeof DescribeCluster.response> {
  if (!request.includeClusterAuthorizedOperations) return { request };
  const clusterAuthorizedOperations = rights.allowsOnCluster('Describe') ? rights.operationsOn('Cluster') : 0;
  return {
    request,
    complete: (reply) => (reply.errorCode === ErrorCode.NONE ? { ...reply, clusterAuthorizedOperations } : reply),
  };
}

/** The guards of APIs that require only rights on the cluster. */
export const clusterGuards: readonly Guard[] = [
  needs('Describe', DescribeAcls),
  needs('Alter', CreateAcls),
  needs('Alter', DeleteAcls),
  needs('Describe', DescribeLogDirs),
  needs('Alter', AlterReplicaLogDirs),
  needs('Alter', ElectLeaders),
  needs('Alter', AlterPartitionReassignments),
  needs('Describe', ListPartitionReassignments),
  needs('DescribeConfigs', ListConfigResources),
  needs('DescribeConfigs', DescribeClientQuotas),
  needs('AlterConfigs', AlterClientQuotas),
  needs('Describe', DescribeUserScramCredentials),
  needs('Alter', AlterUserScramCredentials),
  needs('Describe', DescribeQuorum),
  needs('Alter', UpdateFeatures),
  needs('Alter', UnregisterBroker),
  needs('Alter', UnregisterController),
  needs('Alter', AddRaftVoter),
  needs('Alter', RemoveRaftVoter),
  guard(DescribeCluster, describeCluster),
];
