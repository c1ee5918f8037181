import { ZERO_UUID } from '../base/index.ts';
import type { MetadataImage } from '../metadata/index.ts';
import { ErrorCode } from '../wire/index.ts';

/**
 * The error for a request to change the voters of the metadata quorum: that of an invalid request, or else the one that Apache
 * Kafka returns with kraft.version 0.
 * @param otherProblem another error in the request's voter
 */
export function voterChangeRefusal(
  { clusterId }: MetadataImage,
  voter: { readonly clusterId: string | null; readonly voterId: number; readonly voterDirectoryId: string },
  otherProblem?: string,
): { errorCode: number; errorMessage: string } {
  if (voter.clusterId !== null && voter.clusterId !== clusterId) {
    const errorMessage = `The given id "${voter.clusterId}" doesn't match the cluster id "${clusterId}"`;
    return { errorCode: ErrorCode.INCONSISTENT_CLUSTER_ID, errorMessage };
  }
  if (voter.voterId < 0 || voter.voterDirectoryId === ZERO_UUID)
    return { errorCode: ErrorCode.INVALID_REQUEST, errorMessage: 'the voter needs an id and a directory id' };
  if (otherProblem !== undefined) return { errorCode: ErrorCode.INVALID_REQUEST, errorMessage: otherProblem };
  const errorMessage = 'this node is its own controller: other voters are not supported yet';
  return { errorCode: ErrorCode.UNSUPPORTED_VERSION, errorMessage };
}
