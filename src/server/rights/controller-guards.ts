import { DescribeCandidate, errorResponse, ManageEtcd, TunnelEtcd } from '../../wire/index.ts';
import {
  AllocateProducerIds,
  AlterPartition,
  AssignReplicasToDirs,
  BrokerHeartbeat,
  BrokerRegistration,
  DescribeCluster,
  Envelope,
  Fetch,
  FetchSnapshot,
} from '../../wire/messages/index.ts';
import { denied, describeCluster, needs } from './cluster-guards.ts';
import { guard, type Guard } from './guard.ts';

/** The guards of APIs between the nodes of a cluster, and of APIs that require other rights on a controller than on a broker. */
export const controllerGuards: readonly Guard[] = [
  guard(DescribeCluster, (request, rights) =>
    rights.allowsOnCluster('Alter')
      ? describeCluster(request, rights)
      : { reply: errorResponse(DescribeCluster, rights.version, request, denied) },
  ),
  needs('ClusterAction', Fetch),
  needs('ClusterAction', FetchSnapshot),
  needs('ClusterAction', BrokerRegistration),
  needs('ClusterAction', BrokerHeartbeat),
  needs('ClusterAction', AlterPartition),
  needs('ClusterAction', AssignReplicasToDirs),
  needs('ClusterAction', AllocateProducerIds),
  needs('ClusterAction', Envelope),
  needs('ClusterAction', DescribeCandidate),
  needs('ClusterAction', ManageEtcd),
  needs('ClusterAction', TunnelEtcd),
];
