import type { MetadataImage } from '../../metadata/index.ts';
import {
  AnnounceCandidate,
  DescribeCandidate,
  errorResponse,
  ManageEtcd,
  TunnelEtcd,
  type MessagePair,
} from '../../wire/index.ts';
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

/**
 * A voter without metadata has no ACLs, so `allow.everyone.if.no.acl.found` would open its etcd to every user. Until it has them,
 * a user must be a super user, as in Kafka's StandardAuthorizer. Voters that do not sign in keep that default.
 */
const ofEtcd = (api: MessagePair, image: () => MetadataImage): Guard =>
  guard(api, (request, rights) =>
    (image().position.offset >= 0 || !rights.isOrdinaryUser) && rights.allowsOnCluster('ClusterAction')
      ? { request }
      : { reply: errorResponse(api, rights.version, request, denied) },
  );

/** The guards of APIs between the nodes of a cluster, and of APIs that require other rights on a controller than on a broker. */
export const controllerGuards = (image: () => MetadataImage): Guard[] => [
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
  needs('ClusterAction', AnnounceCandidate),
  ofEtcd(ManageEtcd, image),
  ofEtcd(TunnelEtcd, image),
];
