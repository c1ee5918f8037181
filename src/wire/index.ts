export { codec } from './codec.ts';
export { ErrorCode, errorName, isRetriable } from './errors.ts';
export {
  encodeRequestFrame,
  encodeResponseFrame,
  apiKeyOf,
  readRequestHeader,
  readResponseHeader,
  type RequestFrameHeader,
} from './frame.ts';
export { defaults } from './plan.ts';
export { isInMemory, type Chunk, type StreamedBytes } from './later-bytes.ts';
export { Reader } from './reader.ts';
export {
  array,
  bool,
  bytes,
  Field,
  int32,
  int64,
  int8,
  message,
  string,
  struct,
  uuid,
  type Infer,
  type Input,
  type Message,
  type MessagePair,
  type Shape,
} from './schema.ts';
export { getInt64, readInt64, setInt64, writeInt64 } from './int64.ts';
export { decodeMessage, encodeMessage, encodeRareMessage, explain } from './whole-message.ts';
export {
  compatibleVersion,
  decodeCompatible,
  decodeVersioned,
  encodeVersioned,
  encodeWithPrefix,
} from './versioned.ts';
export { WireError } from './wire-error.ts';
export { Writer } from './writer.ts';
export { entryErrors, errorResponse, isErrorCode } from './error-response.ts';
export { AnnounceCandidate } from './announce-candidate.ts';
export { DescribeCandidate } from './describe-candidate.ts';
export { DescribeVoter } from './describe-voter.ts';
export { ManageEtcd, TunnelEtcd } from './managed-etcd.ts';
export { ELECTABLE_PATH } from './electable-path.ts';
export { RecordBatch } from './records/batch.ts';
