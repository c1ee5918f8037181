import { encodeResponseFrame, ErrorCode, type Input } from '../../wire/index.ts';
import { apis, ApiVersions, ApiVersionsResponse, Produce } from '../../wire/messages/index.ts';
import type { ConnectionContext } from '../connections/connection-context.ts';
import type { Interceptor } from '../interceptor.ts';
import type { BegunRequest } from '../begun-request.ts';
import { RefusedRequestError } from '../pipeline.ts';
import type { Range, Release } from './release.ts';

const API_VERSIONS = ApiVersions.request.apiKey;
const PRODUCE = Produce.request.apiKey;

/** Size of the API key, the version and the correlation id. */
const HEADER_BYTES = 8;

/**
 * Advertises the APIs, versions and features that both Ottla and `release` have, and refuses other requests as that release does.
 */
export function asRelease(release: Release): Interceptor {
  return (frame, connection, run) => {
    if (frame.length < HEADER_BYTES || isNode(connection)) return run();
    const [apiKey, version] = [frame.readInt16BE(0), frame.readInt16BE(2)];
    const range = release.versions.get(apiKey);
    const isRefused = range === undefined || version < range[0] || version > range[1];
    connection.repeatsApiVersions = isRefused && apiKey === API_VERSIONS;
    if (isRefused)
      return apiKey === API_VERSIONS && range !== undefined ? otherVersion(frame, range) : refused(apiKey, version);
    if (apiKey !== API_VERSIONS) return run();
    return run((reply) => (isNode(connection) ? reply : inCommon(reply as Input<typeof ApiVersionsResponse>, release)));
  };
}

/** Whether the client is another broker of the cluster, which may use all versions. */
const isNode = ({ clientSoftware }: ConnectionContext): boolean =>
  clientSoftware.name === 'ottla' && clientSoftware.version === 'broker';

function inCommon(reply: Input<typeof ApiVersionsResponse>, { versions, features, unused }: Release): object {
  const { apiKeys, supportedFeatures = [], finalizedFeatures = [] } = reply;
  return {
    ...reply,
    apiKeys: apiKeys.flatMap(({ apiKey, minVersion, maxVersion }) => {
      const [lowest, highest] = versions.get(apiKey) ?? [0, -1];
      // librdkafka needs version 0 of Produce to be listed. `removedVersions` serves those below `minVersion`.
      const min = apiKey === PRODUCE ? minVersion : lowest;
      const max = Math.min(maxVersion, highest);
      return min > max ? [] : [{ apiKey, minVersion: min, maxVersion: max }];
    }),
    supportedFeatures: supportedFeatures.flatMap((feature) => {
      const highest = features.get(feature.name);
      return highest === undefined ? [] : [{ ...feature, maxVersion: Math.min(feature.maxVersion, highest) }];
    }),
    finalizedFeatures: finalizedFeatures.flatMap(({ name, minVersionLevel, maxVersionLevel }) => {
      const highest = features.get(name);
      if (highest === undefined || unused.includes(name)) return [];
      const limited = (level: number): number => Math.min(level, highest);
      return [{ name, minVersionLevel: limited(minVersionLevel), maxVersionLevel: limited(maxVersionLevel) }];
    }),
  };
}

/** The response to an unsupported version of ApiVersions, after which the client retries with a supported one (KIP-511). */
function otherVersion(frame: Buffer, [minVersion, maxVersion]: Range): BegunRequest {
  const correlationId = frame.readInt32BE(4);
  const apiKeys = [{ apiKey: API_VERSIONS, minVersion, maxVersion }];
  const reply = { errorCode: ErrorCode.UNSUPPORTED_VERSION, apiKeys };
  return {
    ready: undefined,
    reply: encodeResponseFrame(ApiVersionsResponse, 0, correlationId, reply),
    timing: undefined,
  };
}

function refused(apiKey: number, version: number): BegunRequest {
  const name = apis.get(apiKey)?.name ?? `api key ${apiKey}`;
  const error = new RefusedRequestError(`${name} version ${version} does not exist in the release that ottla.as names`);
  return { ready: undefined, reply: Promise.reject(error), timing: undefined };
}
