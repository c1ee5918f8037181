/**
 * ApiVersions v0-5: the APIs and versions served, derived from the routes.
 *
 * - v3 carries the client's software name and version (KIP-511); malformed ones are INVALID_REQUEST.
 * - Features with a lowest version of 0 are left out below v4, since older Java clients fail on them (KAFKA-17011).
 * - v5 can name the cluster and node that the client expects; another broker answers REBOOTSTRAP_REQUIRED (KIP-1242).
 * - The pipeline answers unknown higher versions in v0.
 */
import type { MetadataImage, ServedFeature } from '../../metadata/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { ApiVersions } from '../../wire/messages/index.ts';
import { route, type Route } from '../route.ts';

const SOFTWARE = /^[a-zA-Z0-9](?:[a-zA-Z0-9\-.]*[a-zA-Z0-9])?$/;
const FIRST_WITH_SOFTWARE = 3;
const FIRST_WITH_ZERO_FEATURES = 4;
const NO_NODE = -1;

export function apiVersions(services: {
  /** Returns every route, including this one. A function, because the list is not complete when this route is created. */
  readonly routes: () => readonly Route[];
  readonly image: () => MetadataImage;
  readonly features: readonly ServedFeature[];
  /** Undefined on a controller listener, which does not check what the client expects. */
  readonly brokerId?: number;
}): Route {
  return route(ApiVersions, { versions: [0, 5] }, (request, context) => {
    const { clientSoftwareName: name, clientSoftwareVersion: version, clusterId, nodeId } = request;
    if ((clusterId === null) !== (nodeId === NO_NODE)) return { errorCode: ErrorCode.INVALID_REQUEST, apiKeys: [] };
    if (context.version >= FIRST_WITH_SOFTWARE) {
      if (!SOFTWARE.test(name) || !SOFTWARE.test(version)) return { errorCode: ErrorCode.INVALID_REQUEST, apiKeys: [] };
      context.connection.clientSoftware = { name, version };
    }
    const image = services.image();
    const { brokerId } = services;
    if (brokerId !== undefined && clusterId !== null && (clusterId !== image.clusterId || nodeId !== brokerId))
      return { errorCode: ErrorCode.REBOOTSTRAP_REQUIRED, apiKeys: [] };
    return {
      errorCode: ErrorCode.NONE,
      apiKeys: advertised(services.routes()),
      supportedFeatures: services.features
        .filter(({ min }) => min > 0 || context.version >= FIRST_WITH_ZERO_FEATURES)
        .map(({ name, min, max }) => ({ name, minVersion: min, maxVersion: max })),
      finalizedFeaturesEpoch: image.position.offset,
      finalizedFeatures: [...image.features].map(([name, level]) => ({
        name,
        minVersionLevel: level,
        maxVersionLevel: level,
      })),
    };
  });
}

const advertised = (routes: readonly Route[]): { apiKey: number; minVersion: number; maxVersion: number }[] =>
  routes
    .filter((each) => !each.hidden())
    .map(({ apiKey, advertised: [minVersion, maxVersion] }) => ({ apiKey, minVersion, maxVersion }))
    .sort((a, b) => a.apiKey - b.apiKey);
