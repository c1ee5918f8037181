export { describeGroupChange, logGroupEvent, type GroupChangeReason, type GroupEvent } from './group-events.ts';
export type { GroupRecord, TransactionEnd } from './group-records.ts';
export { groupRecordSerializer } from './group-record-serializer.ts';
export type {
  DeletedTopics,
  GroupApi,
  GroupApis,
  GroupReply,
  GroupRequest,
  GroupsConfig,
  GroupsEnvironment,
  OffsetFetchOfGroup,
  OffsetFetchTopic,
  RequestContext,
} from './group-requests.ts';
export type { GroupType } from './group.ts';
export type { ModernGroupsConfig } from './modern/modern-group.ts';
export type { Groups, GroupState } from './group-state.ts';
export { groupsMachine, type GroupsMachine } from './groups-machine.ts';
export type { GroupsSoftState } from './step.ts';
export { subscriptionIn } from './consumer/consumer-protocol.ts';
export { StreamsStatus } from './streams/streams-requests.ts';
export { matching as topicsMatching } from './consumer/topic-regex.ts';
