/** An API that only Ottla has. With it, the controllers that share a store learn who leads, and what the others have read. */
import { bool, int16, int32, int64, message, string } from './schema.ts';

const header = { apiKey: 32_001, versions: [0, 0], flexibleSince: 0 } as const;

export const DescribeCandidate = {
  request: message('DescribeCandidateRequest', header, () => ({})),
  response: message('DescribeCandidateResponse', header, () => ({
    errorCode: int16(),
    nodeId: int32(),
    /** Empty if the node does not know it yet. */
    clusterId: string(),
    /** The last leader epoch that the node has read from the store; 0 for none. */
    epoch: int32(),
    epochId: string(),
    /** Of its copy of the store's log. */
    endOffset: int64(),
    /** Of the log `__cluster_metadata-0` in its folder, when the node started. */
    folderEndOffset: int64(),
    /** Whether it leads in `epoch`. */
    isLeader: bool(),
  })),
};
