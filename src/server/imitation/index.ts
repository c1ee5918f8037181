/** Makes the broker behave like another Apache Kafka: an older release, or without the intended differences. */
import { convertsDown, isBeforeKafka4 } from '../../config/index.ts';
import { ConfigResourceType, type MetadataImage } from '../../metadata/index.ts';
import { apis, ApiVersions, GetTelemetrySubscriptions, PushTelemetry } from '../../wire/messages/index.ts';
import type { Interceptor } from '../interceptor.ts';
import type { OwnRequests } from '../own-requests.ts';
import { asRelease } from './as-release.ts';
import { latestRelease, loadRelease } from './release.ts';
import type { ConversionServices } from './removed/conversions.ts';
import { LATEST_RELEASE, readImitation, type ImitationSettings } from './settings.ts';
import { strict } from './strict.ts';

export { closestRelease } from './release.ts';
export * from './settings.ts';

/**
 * Returns a function that adds the imitation to an interceptor, after which it handles the requests. Without settings, the
 * function returns the interceptor unchanged.
 */
export async function imitate(
  { release, isStrict }: ImitationSettings,
  { image, clock, replicas }: Pick<ConversionServices, 'clock' | 'replicas'> & { readonly image: () => MetadataImage },
): Promise<(first: Interceptor | undefined) => Interceptor | undefined> {
  const stages: Interceptor[] = [];
  const imitated = release === undefined ? undefined : await loadRelease(release);
  if (imitated !== undefined) stages.push(asRelease(imitated));
  if (isStrict) stages.push(strict(image));
  const rewriting: Interceptor[] = [];
  if (imitated !== undefined && isBeforeKafka4(release)) {
    const { removedVersions } = await import('./removed/removed-versions.ts');
    const { olderResponses } = await import('./older-responses.ts');
    stages.push(olderResponses(Number(release)));
    const ofTopic = (topic: string): boolean => convertsDown(image().configs.of(ConfigResourceType.topic, topic));
    rewriting.push(removedVersions(imitated, { clock, replicas, convertsDown: ofTopic }));
  }
  return (first) =>
    [...rewriting, ...(first ? [first] : []), ...stages].reduceRight<Interceptor | undefined>(behind, undefined);
}

/** Combines two interceptors: `next` handles the requests that `first` passes on. */
function behind(next: Interceptor | undefined, first: Interceptor): Interceptor {
  if (next === undefined) return first;
  return (frame, connection, run) =>
    first(frame, connection, (change, given = frame) =>
      next(given, connection, (changeNext, other = given) => {
        if (change === undefined || changeNext === undefined) return run(change ?? changeNext, other);
        return run((reply) => change(changeNext(reply)), other);
      }),
    );
}

/** A broker advertises these APIs only if a metric reporter receives the metrics of clients. */
const OPTIONAL: ReadonlySet<number> = new Set([GetTelemetrySubscriptions.request.apiKey, PushTelemetry.request.apiKey]);

/** Resolves to the APIs and versions that the imitated release has and this broker lacks, each as a name and a range. */
export async function missingApis(
  given: ReadonlyMap<string, string>,
  request: OwnRequests,
): Promise<readonly string[]> {
  const { release } = readImitation(given).settings;
  const software = { clientSoftwareName: 'ottla', clientSoftwareVersion: 'broker' };
  const served = new Map((await request(ApiVersions, software)).apiKeys.map((each) => [each.apiKey, each]));
  const { versions } = release === undefined ? latestRelease(LATEST_RELEASE) : await loadRelease(release);
  return [...versions].flatMap(([apiKey, [lowest, highest]]) => {
    const api = apis.get(apiKey);
    if (api === undefined || OPTIONAL.has(apiKey)) return [];
    const first = Math.max(lowest, (served.get(apiKey)?.maxVersion ?? -1) + 1);
    return first > highest ? [] : [`${api.name} ${first === highest ? first : `${first}-${highest}`}`];
  });
}
