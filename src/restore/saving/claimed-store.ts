import type { Clock } from '../../base/index.ts';
import { ConfigResourceType, type MetadataImage } from '../../metadata/index.ts';
import { DONE, failure, type ObjectStore, type Outcome, type StoreFailure } from '../../object-store/index.ts';
import { REMOTE_METADATA_TOPIC } from '../../replication/index.ts';
import { CLAIM_KEY, isSameClaim, jsonBytes, readClaim, READ_ONLY_CONFIG, type Claim } from '../cluster-objects.ts';

/** For this long after a check, writes need no other, ms. */
const VALID_MS = 1_000;

export interface ClaimedStore extends ObjectStore {
  /** Claims the store if no cluster has. Fails if this cluster may not write to it. */
  checkClaim(): Promise<Outcome>;
  /** Each upload of a segment waits for it. */
  beforeUpload: (() => Promise<void>) | undefined;
}

/** Resolves to the keys of some objects that the cluster has stored; undefined if it cannot tell. */
type RecordedKeys = () => Promise<readonly string[] | undefined>;

/** Lets only one cluster change a store: writes and deletions fail while another cluster has the claim. Reads always work. */
export function claimedStore(
  store: ObjectStore,
  clock: Clock,
  image: () => MetadataImage,
  recordedKeys: RecordedKeys,
): ClaimedStore {
  let checkedAt = -Infinity;
  let checking: Promise<Outcome> | undefined;
  const check = async (): Promise<Outcome> => {
    const [startedAt, { clusterId, topics, configs }] = [clock.elapsed(), image()];
    const metadataTopicId = topics.byName(REMOTE_METADATA_TOPIC)?.id;
    if (metadataTopicId === undefined) return failure('unreachable', `${store.name} is not claimed yet`);
    if (configs.of(ConfigResourceType.topic, REMOTE_METADATA_TOPIC).get(READ_ONLY_CONFIG) === 'true')
      return failure('denied', `this cluster was restored with --read-only, so it does not change ${store.name}`);
    const outcome = await claimFor(store, { clusterId, metadataTopicId }, recordedKeys);
    if (outcome.ok) checkedAt = startedAt;
    return outcome;
  };
  const checkClaim = (): Promise<Outcome> =>
    clock.elapsed() - checkedAt < VALID_MS
      ? Promise.resolve(DONE)
      : (checking ??= check().finally(() => (checking = undefined)));
  const ifClaimed = async <T>(write: () => Promise<Outcome<T>>): Promise<Outcome<T>> => {
    const claimed = await checkClaim();
    return claimed.ok ? write() : claimed;
  };
  const guarded: ClaimedStore = {
    name: store.name,
    checkClaim,
    beforeUpload: undefined,
    put: (key, bytes, condition) => ifClaimed(() => store.put(key, bytes, condition)),
    async upload(key, source) {
      await guarded.beforeUpload?.();
      return ifClaimed(() => store.upload(key, source));
    },
    delete: (key) => ifClaimed(() => store.delete(key)),
    abortUploads: (key) => ifClaimed(() => store.abortUploads(key)),
    get: (key) => store.get(key),
    read: (key, position, targets) => store.read(key, position, targets),
    head: (key) => store.head(key),
    list: (prefix) => store.list(prefix),
    close: () => store.close(),
  };
  return guarded;
}

async function claimFor(store: ObjectStore, own: Claim, recordedKeys: RecordedKeys): Promise<Outcome> {
  let found = await readClaim(store);
  if (!found.ok && found.kind === 'absent') {
    const place = await checkLocation(store, await recordedKeys());
    if (!place.ok) return place;
    const written = await store.put(CLAIM_KEY, jsonBytes(own), 'absent');
    if (!written.ok && written.kind !== 'conflict') return written;
    // Some S3 servers ignore the condition. The last writer then has the claim, and the other sees it at its next check.
    found = await readClaim(store);
  }
  if (!found.ok) return found;
  return isSameClaim(found.value, own) ? DONE : ofOtherCluster(store, found.value, own);
}

/** Uploads to a wrong location would let the brokers delete local segments that the right one lacks. */
async function checkLocation(store: ObjectStore, keys: readonly string[] | undefined): Promise<Outcome> {
  if (keys === undefined)
    return failure('unreachable', `${store.name} is not claimed before all of ${REMOTE_METADATA_TOPIC} can be read`);
  if (keys.length === 0) return DONE;
  for (const key of keys) {
    const found = await store.head(key);
    if (found.ok) return DONE;
    if (found.kind !== 'absent') return found;
  }
  return failure(
    'conflict',
    `${store.name} lacks the segments that this cluster has uploaded, such as ${keys[0]}, so nothing is written there: correct the location or mount it. If they are lost, delete their offsets with \`ottla topics empty --before\``,
  );
}

function ofOtherCluster({ name }: ObjectStore, other: Claim, own: Claim): StoreFailure {
  const isSameId = other.clusterId === own.clusterId;
  const which = isSameId ? 'with the same id' : `(${other.clusterId})`;
  const ifOwn = isSameId ? `. If there is no other, and ${REMOTE_METADATA_TOPIC} was deleted, delete ${CLAIM_KEY}` : '';
  return failure(
    'conflict',
    `${name} belongs to another cluster ${which}, so this one does not change it: use another prefix, or continue that cluster with \`ottla restore\`${ifOwn}`,
  );
}
