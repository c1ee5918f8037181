import type {
  AllocateProducerIdsRequest,
  AllocateProducerIdsResponse,
  AlterClientQuotasRequest,
  AlterClientQuotasResponse,
  AlterConfigsRequest,
  AlterConfigsResponse,
  AlterPartitionReassignmentsRequest,
  AlterPartitionReassignmentsResponse,
  AlterPartitionRequest,
  AlterPartitionResponse,
  AlterUserScramCredentialsRequest,
  AlterUserScramCredentialsResponse,
  AssignReplicasToDirsRequest,
  AssignReplicasToDirsResponse,
  BrokerHeartbeatRequest,
  BrokerHeartbeatResponse,
  BrokerRegistrationRequest,
  BrokerRegistrationResponse,
  CreateAclsRequest,
  CreateAclsResponse,
  CreateDelegationTokenRequest,
  CreateDelegationTokenResponse,
  CreatePartitionsRequest,
  CreatePartitionsResponse,
  CreateTopicsRequest,
  CreateTopicsResponse,
  DeleteAclsRequest,
  DeleteAclsResponse,
  DeleteTopicsRequest,
  DeleteTopicsResponse,
  ElectLeadersRequest,
  ElectLeadersResponse,
  ExpireDelegationTokenRequest,
  ExpireDelegationTokenResponse,
  IncrementalAlterConfigsRequest,
  IncrementalAlterConfigsResponse,
  RenewDelegationTokenRequest,
  RenewDelegationTokenResponse,
  UnregisterBrokerRequest,
  UnregisterBrokerResponse,
  UnregisterControllerRequest,
  UnregisterControllerResponse,
  UpdateFeaturesRequest,
  UpdateFeaturesResponse,
} from '../../wire/messages/index.ts';
import type { Input } from '../../wire/index.ts';
import type { Principal } from '../principal.ts';
import type { ConfigRequestOrigin } from './config-rules.ts';
import type { MutationRequest } from './mutation-quotas.ts';

/** The principal that requests a change of delegation tokens, and the time of the request. */
export type TokenRequest = {
  readonly requester: Principal;
  /** Wall clock, ms since the epoch. */
  readonly nowMs: number;
};

/**
 * The APIs of the controller. Requests and responses are wire messages, so that they can also go to a remote
 * controller.
 */
export interface ControllerApis {
  createTopics: { request: CreateTopicsRequest & MutationRequest; response: Input<typeof CreateTopicsResponse> };
  deleteTopics: { request: DeleteTopicsRequest & MutationRequest; response: Input<typeof DeleteTopicsResponse> };
  createPartitions: {
    request: CreatePartitionsRequest & MutationRequest;
    response: Input<typeof CreatePartitionsResponse>;
  };
  incrementalAlterConfigs: {
    request: IncrementalAlterConfigsRequest & ConfigRequestOrigin;
    response: Input<typeof IncrementalAlterConfigsResponse>;
  };
  alterConfigs: { request: AlterConfigsRequest & ConfigRequestOrigin; response: Input<typeof AlterConfigsResponse> };
  alterClientQuotas: { request: AlterClientQuotasRequest; response: Input<typeof AlterClientQuotasResponse> };
  alterUserScramCredentials: {
    request: AlterUserScramCredentialsRequest;
    response: Input<typeof AlterUserScramCredentialsResponse>;
  };
  createAcls: { request: CreateAclsRequest; response: Input<typeof CreateAclsResponse> };
  deleteAcls: { request: DeleteAclsRequest; response: Input<typeof DeleteAclsResponse> };
  createDelegationToken: {
    request: CreateDelegationTokenRequest & TokenRequest;
    response: Input<typeof CreateDelegationTokenResponse>;
  };
  renewDelegationToken: {
    request: RenewDelegationTokenRequest & TokenRequest;
    response: Input<typeof RenewDelegationTokenResponse>;
  };
  expireDelegationToken: {
    request: ExpireDelegationTokenRequest & TokenRequest;
    response: Input<typeof ExpireDelegationTokenResponse>;
  };
  alterPartition: { request: AlterPartitionRequest; response: Input<typeof AlterPartitionResponse> };
  electLeaders: { request: ElectLeadersRequest; response: Input<typeof ElectLeadersResponse> };
  alterPartitionReassignments: {
    request: AlterPartitionReassignmentsRequest;
    response: Input<typeof AlterPartitionReassignmentsResponse>;
  };
  updateFeatures: { request: UpdateFeaturesRequest; response: Input<typeof UpdateFeaturesResponse> };
  unregisterBroker: { request: UnregisterBrokerRequest; response: Input<typeof UnregisterBrokerResponse> };
  unregisterController: { request: UnregisterControllerRequest; response: Input<typeof UnregisterControllerResponse> };
  registerBroker: { request: BrokerRegistrationRequest; response: Input<typeof BrokerRegistrationResponse> };
  assignReplicasToDirs: {
    request: AssignReplicasToDirsRequest;
    response: Input<typeof AssignReplicasToDirsResponse>;
  };
  brokerHeartbeat: { request: BrokerHeartbeatRequest; response: Input<typeof BrokerHeartbeatResponse> };
  /** Has no wire message: the controller's own node reports that the process of a broker has ended. */
  brokerEnded: { request: { readonly brokerId: number; readonly brokerEpoch: number }; response: object };
  allocateProducerIds: { request: AllocateProducerIdsRequest; response: Input<typeof AllocateProducerIdsResponse> };
}

export type ControllerApi = keyof ControllerApis;
export type Answer<Api extends ControllerApi> = ControllerApis[Api]['response'];
export type ControllerRequest = {
  [Api in ControllerApi]: { readonly api: Api; readonly request: ControllerApis[Api]['request'] };
}[ControllerApi];
export type ControllerReply = ControllerApis[ControllerApi]['response'];
