import type { Clock, LogLevels } from '../base/index.ts';
import type { BrokerConfig } from '../config/index.ts';
import {
  SERVED_FEATURES,
  type ControllerRequests,
  type LeaderAddress,
  type ServedController,
} from '../metadata/index.ts';
import { AnnounceCandidate, ErrorCode, errorResponse } from '../wire/index.ts';
import { AlterConfigs, IncrementalAlterConfigs } from '../wire/messages/index.ts';
import { audited } from './audit/audited.ts';
import type { ConnectionContext } from './connections/connection-context.ts';
import { addRaftVoter } from './handlers/add-raft-voter.ts';
import { allocateProducerIds } from './handlers/allocate-producer-ids.ts';
import { alterClientQuotas } from './handlers/alter-client-quotas.ts';
import { alterPartition } from './handlers/alter-partition.ts';
import { alterPartitionReassignments } from './handlers/alter-partition-reassignments.ts';
import { alterUserScramCredentials } from './handlers/alter-user-scram-credentials.ts';
import { apiVersions } from './handlers/api-versions.ts';
import { assignReplicasToDirs } from './handlers/assign-replicas-to-dirs.ts';
import { brokerHeartbeat } from './handlers/broker-heartbeat.ts';
import { brokerRegistration } from './handlers/broker-registration.ts';
import { createAcls } from './handlers/create-acls.ts';
import { createDelegationToken } from './handlers/create-delegation-token.ts';
import { expireDelegationToken } from './handlers/expire-delegation-token.ts';
import { renewDelegationToken } from './handlers/renew-delegation-token.ts';
import { createPartitions } from './handlers/create-partitions.ts';
import { createTopics } from './handlers/create-topics.ts';
import { deleteAcls } from './handlers/delete-acls.ts';
import { deleteTopics } from './handlers/delete-topics.ts';
import { describeAcls } from './handlers/describe-acls.ts';
import { describeControllers } from './handlers/describe-cluster.ts';
import { describeConfigs } from './handlers/describe-configs.ts';
import { describeQuorum } from './handlers/describe-quorum.ts';
import { electLeaders } from './handlers/elect-leaders.ts';
import { envelope } from './handlers/envelope.ts';
import { fetchMetadata } from './handlers/fetch-metadata.ts';
import { fetchSnapshot } from './handlers/fetch-snapshot.ts';
import { listPartitionReassignments } from './handlers/list-partition-reassignments.ts';
import { removeRaftVoter } from './handlers/remove-raft-voter.ts';
import { saslAuthenticate } from './handlers/sasl-authenticate.ts';
import { saslHandshake } from './handlers/sasl-handshake.ts';
import { unregisterBroker } from './handlers/unregister-broker.ts';
import { unregisterController } from './handlers/unregister-controller.ts';
import { updateFeatures } from './handlers/update-features.ts';
import { RefusedRequestError } from './pipeline.ts';
import { route, type Route } from './route.ts';
import type { Authorization } from './authorization.ts';
import { NotCoordinatorError } from '../coordinator/index.ts';

/** The dependencies of the handlers on a controller's listener. */
export interface ControllerServices {
  readonly nodeId: number;
  readonly controller: ServedController;
  readonly clock: Clock;
  readonly config: () => BrokerConfig;
  readonly levels: LogLevels;
  /** The address of this node on a listener; undefined for an unknown listener. */
  readonly address: (listener: string, clientAddress: string) => LeaderAddress | undefined;
  /** Answers a request frame without its size. Rejects if the client's connection must be closed. */
  readonly answer: (frame: Buffer, client: ConnectionContext) => Promise<Buffer>;
  /** Called for each accepted heartbeat of a broker. */
  readonly onHeartbeat: (brokerId: number, connection: ConnectionContext) => void;
  /** Undefined without an authorizer. */
  readonly authorization?: Authorization | undefined;
  /** Those of a candidate for the other voters. */
  readonly voterRoutes: readonly Route[];
}

/** The routes of a controller's listener, for brokers and for admin tools with `--bootstrap-controller` (KIP-919). */
export function controllerRoutes(services: ControllerServices): Route[] {
  const { nodeId, controller, clock, config, levels, address, answer, authorization } = services;
  const image = () => controller.publisher.image;
  // Closing the connection makes the broker look for the active controller again.
  const cluster: ControllerRequests = {
    request: (api, request) =>
      controller.request(api, request).catch((error: unknown) => {
        throw error instanceof NotCoordinatorError
          ? new RefusedRequestError('the controller is no longer active')
          : error;
      }),
  };
  const log = controller.serveLog();
  const { election, waitingCandidates } = controller;
  const isActive = (): boolean => election === undefined || election.activeId() === nodeId;
  /** A standby returns an error, after which brokers and tools look for the active controller. */
  const whenActive = (served: Route): Route => ({
    ...served,
    handle: (request, context, prepared) =>
      isActive()
        ? served.handle(request, context, prepared)
        : errorResponse(served, context.version, request as Record<string, unknown>, ErrorCode.NOT_CONTROLLER),
  });
  /** The APIs that brokers forward to the controller (`forwardable` in Kafka's ApiKeys). */
  const forwarded: Route[] = [
    createTopics({ cluster }),
    deleteTopics({ cluster }),
    createPartitions({ cluster }),
    electLeaders({ cluster }),
    alterPartitionReassignments({ cluster }),
    listPartitionReassignments({ image }),
    // Unlike the routes of a broker, these do not alter the levels of loggers.
    route(AlterConfigs, { versions: [0, 2] }, (request, { connection }) =>
      cluster.request('alterConfigs', { ...request, isDirect: !connection.isForwarded }),
    ),
    route(IncrementalAlterConfigs, { versions: [0, 1] }, (request, { connection }) =>
      cluster.request('incrementalAlterConfigs', { ...request, isDirect: !connection.isForwarded }),
    ),
    alterClientQuotas({ cluster }),
    alterUserScramCredentials({ cluster }),
    updateFeatures({ cluster }),
    unregisterBroker({ cluster }),
    unregisterController({ cluster }),
    describeQuorum({ nodeId, quorum: () => controller.quorum(), clock, config, election }),
    addRaftVoter({ image, config }),
    removeRaftVoter({ image }),
    createDelegationToken({ cluster, clock }),
    renewDelegationToken({ cluster, clock }),
    expireDelegationToken({ cluster, clock }),
    createAcls({ cluster: authorization && cluster }),
    deleteAcls({ cluster: authorization && cluster }),
  ];
  const ofActive: Route[] = [
    ...forwarded,
    brokerRegistration({ cluster }),
    brokerHeartbeat({ cluster, onHeartbeat: services.onHeartbeat }),
    alterPartition({ cluster }),
    assignReplicasToDirs({ cluster }),
    allocateProducerIds({ cluster }),
    envelope({ forwardable: (apiKey) => forwarded.find((each) => each.apiKey === apiKey), answer }),
  ];
  if (waitingCandidates !== undefined)
    ofActive.push(
      route(AnnounceCandidate, { versions: [0, 0] }, (request) => {
        if (request.nodeId !== nodeId) waitingCandidates.add(request.nodeId);
        return { errorCode: ErrorCode.NONE };
      }),
    );
  const list: Route[] = [
    ...ofActive.map(whenActive),
    ...services.voterRoutes,
    fetchMetadata({ log, address }),
    fetchSnapshot({ log, address }),
    describeConfigs({ nodeId, image, config, levels, clock }),
    describeAcls({ acls: authorization && (() => image().acls) }),
    saslHandshake(),
    saslAuthenticate(),
    describeControllers({ nodeId, image, address, election }),
    apiVersions({ routes: () => list, image, features: SERVED_FEATURES }),
  ];
  const guarded = authorization?.(list, {
    image,
    createsMissing: () => false,
    deletesTopics: () => config().get('delete.topic.enable'),
    isController: true,
  });
  return audited(guarded ?? list, { audit: levels.audit, image, clock });
}
