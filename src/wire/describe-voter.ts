/**
 * An API that only Ottla has. With it, the nodes of `controller.quorum.voters` agree on their one controller before it starts.
 * A running controller does not serve it.
 */
import { array, bool, int32, message, string } from './schema.ts';

/** Far above the keys of Apache Kafka. Clients ignore a key in ApiVersions that they do not know. */
const header = { apiKey: 32_000, versions: [0, 0], flexibleSince: 0 } as const;

export const DescribeVoter = {
  request: message('DescribeVoterRequest', header, () => ({})),
  response: message('DescribeVoterResponse', header, () => ({
    nodeId: int32(),
    /** In ascending order. */
    voters: array({ voterId: int32() }),
    /** Random for each process. */
    processId: string(),
    /** The last process that this voter has accepted as the controller; empty for none. */
    acceptedProcessId: string(),
    /** Whether the lowest id, starting or running, has answered this voter's last request. */
    findsController: bool(),
  })),
};
