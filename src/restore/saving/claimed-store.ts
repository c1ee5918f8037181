import type { Clock } from '../../base/index.ts';
import type { MetadataImage } from '../../metadata/index.ts';
import { DONE, failure, type ObjectStore, type Outcome, type StoreFailure } from '../../object-store/index.ts';
import { REMOTE_METADATA_TOPIC } from '../../replication/index.ts';
import { CLAIM_KEY, isSameClaim, jsonBytes, readClaim, type Claim } from '../cluster-objects.ts';

/** For this long after a check, writes need no other, ms. */
const VALID_MS = 1_000;

export interface ClaimedStore extends ObjectStore {
  /** Claims the store if no cluster has. Fails if this cluster may not write to it. */
  checkClaim(): Promise<Outcome>;
  /** Each upload of a segment waits for it. */
  beforeUpload: (() => Promise<void>) | undefined;
}

/** Lets only one cluster change a store: writes and deletions fail while another cluster has the claim. Reads always work. */
export function claimedStore(store: ObjectStore, clock: Clock, image: () => MetadataImage): ClaimedStore {
  let checkedAt = -Infinity;
  let checking: Promise<Outcome> | undefined;
  const check = async (): Promise<Outcome> => {
    const [startedAt, { clusterId, topics }] = [clock.elapsed(), image()];
    const metadataTopicId = topics.byName(REMOTE_METADATA_TOPIC)?.id;
    if (metadataTopicId === undefined) return failure('unreachable', `${store.name} is not claimed yet`);
    const outcome = await claimFor(store, { clusterId, metadataTopicId });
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

async function claimFor(store: ObjectStore, own: Claim): Promise<Outcome> {
  let found = await readClaim(store);
  if (!found.ok && found.kind === 'absent') {
    const written = await store.put(CLAIM_KEY, jsonBytes(own), 'absent');
    if (!written.ok && written.kind !== 'conflict') return written;
    // Some S3 servers ignore the condition. The last writer then has the claim, and the other sees it at its next check.
    found = await readClaim(store);
  }
  if (!found.ok) return found;
  return isSameClaim(found.value, own) ? DONE : ofOtherCluster(store, found.value, own);
}

function ofOtherCluster({ name }: ObjectStore, other: Claim, own: Claim): StoreFailure {
  const which = other.clusterId === own.clusterId ? 'with the same id' : `(${other.clusterId})`;
  return failure(
    'conflict',
    `${name} belongs to another cluster ${which}, so this one does not change it: use another prefix, or continue that cluster with \`ottla restore\``,
  );
}
