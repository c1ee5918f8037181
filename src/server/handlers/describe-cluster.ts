/**
 * DescribeCluster v0-2: the brokers of the cluster (KIP-700).
 *
 * - v1 has the type of endpoint; controller endpoints are refused on a broker listener (KIP-919).
 * - v2 may include fenced brokers (KIP-1073).
 */
import type { Election, MetadataImage } from '../../metadata/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { DescribeCluster } from '../../wire/messages/index.ts';
import { ALL_OPERATIONS, OPERATIONS_NOT_REQUESTED } from '../authorized-operations.ts';
import { brokerAddresses } from '../broker-endpoints.ts';
import { route, type Route } from '../route.ts';

const BROKERS = 1;
const CONTROLLERS = 2;

const ENDPOINT_NAMES: ReadonlyMap<number, string> = new Map([
  [BROKERS, 'BROKER'],
  [CONTROLLERS, 'CONTROLLER'],
]);

function endpointProblem(own: number, wanted: number): string {
  if (!ENDPOINT_NAMES.has(wanted)) return `Unsupported endpoint type ${wanted}`;
  return `The request was sent to an endpoint of type ${ENDPOINT_NAMES.get(own)}, but we wanted an endpoint of type ${ENDPOINT_NAMES.get(wanted)}`;
}

export function describeCluster(services: { readonly nodeId: number; readonly image: () => MetadataImage }): Route {
  return route(
    DescribeCluster,
    { versions: [0, 2] },
    ({ endpointType, includeClusterAuthorizedOperations, includeFencedBrokers }, context) => {
      const image = services.image();
      if (endpointType !== BROKERS) {
        return {
          errorCode:
            endpointType === CONTROLLERS ? ErrorCode.MISMATCHED_ENDPOINT_TYPE : ErrorCode.UNSUPPORTED_ENDPOINT_TYPE,
          errorMessage: endpointProblem(BROKERS, endpointType),
          endpointType: BROKERS,
          clusterId: '',
          brokers: [],
        };
      }
      return {
        errorCode: ErrorCode.NONE,
        clusterId: image.clusterId,
        controllerId: services.nodeId,
        brokers: brokerAddresses(image, context.connection.listener)
          .filter(({ fenced }) => includeFencedBrokers || !fenced)
          .map(({ id, host, port, rack, fenced }) => ({ brokerId: id, host, port, rack, isFenced: fenced })),
        clusterAuthorizedOperations: includeClusterAuthorizedOperations
          ? ALL_OPERATIONS.cluster
          : OPERATIONS_NOT_REQUESTED,
      };
    },
  );
}

/** DescribeCluster on a controller's listener: the controllers, and which of them is active. */
export function describeControllers(services: {
  readonly nodeId: number;
  readonly image: () => MetadataImage;
  readonly address: (
    listener: string,
    clientAddress: string,
  ) => { readonly host: string; readonly port: number } | undefined;
  readonly election?: Election | undefined;
}): Route {
  return route(
    DescribeCluster,
    { versions: [0, 2] },
    ({ endpointType, includeClusterAuthorizedOperations }, { connection }) => {
      if (endpointType !== CONTROLLERS) {
        return {
          errorCode:
            endpointType === BROKERS ? ErrorCode.MISMATCHED_ENDPOINT_TYPE : ErrorCode.UNSUPPORTED_ENDPOINT_TYPE,
          errorMessage: endpointProblem(CONTROLLERS, endpointType),
          endpointType: CONTROLLERS,
          clusterId: '',
          brokers: [],
        };
      }
      const { nodeId, image, address, election } = services;
      const { clusterId } = image();
      if (clusterId === '') {
        const errorMessage = 'this controller has not read the metadata from its store yet';
        return { errorCode: ErrorCode.NOT_CONTROLLER, errorMessage, endpointType: CONTROLLERS, clusterId, brokers: [] };
      }
      const reached = address(connection.listener, connection.clientAddress);
      const voters = election?.voters ?? (reached === undefined ? [] : [{ id: nodeId, ...reached }]);
      return {
        errorCode: ErrorCode.NONE,
        endpointType: CONTROLLERS,
        clusterId,
        controllerId: election === undefined ? nodeId : (election.activeId() ?? -1),
        brokers: voters.map(({ id, host, port }) => ({ brokerId: id, host, port, rack: null })),
        clusterAuthorizedOperations: includeClusterAuthorizedOperations
          ? ALL_OPERATIONS.cluster
          : OPERATIONS_NOT_REQUESTED,
      };
    },
  );
}
