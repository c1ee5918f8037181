export { describeGroupChange, logGroupEvent, removedMembers, type GroupEvent } from './group-events.ts';
export type { GroupRecord, TransactionEnd } from './group-records.ts';
export { groupRecordSerializer } from './group-record-serializer.ts';
export type { GroupApi, GroupApis, GroupReply, GroupRequest, GroupsConfig, RequestContext } from './group-requests.ts';
export { groupsMachine } from './groups-machine.ts';
export { assignmentIn, subscriptionIn } from './consumer/consumer-protocol.ts';
export { StreamsStatus } from './streams/streams-requests.ts';
export { matching as topicsMatching } from './consumer/topic-regex.ts';
