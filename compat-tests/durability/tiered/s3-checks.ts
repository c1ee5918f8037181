/** The S3 store of `src/adapters/object-store`, in this process. */
import assert from 'node:assert/strict';
import { diskFileSystem, systemClock, systemRandom } from '../../../src/base/index.ts';
import {
  openStore,
  sourceOf,
  type ObjectStore,
  type Outcome,
  type S3Location,
} from '../../../src/adapters/object-store/index.ts';
import { kindOf, MIB, noise, storeChecks, valueOf } from '../../../test/support/store-checks.ts';
import { BUCKET, KEYS } from './minio.ts';
import type { Check, Stage } from './stage.ts';

async function withStore(
  { prefix, relay }: Stage,
  location: Partial<S3Location>,
  use: (store: ObjectStore) => Promise<void>,
): Promise<void> {
  const store = await openStore(
    { kind: 's3', bucket: BUCKET, prefix, endpoint: relay.endpoint, ...location },
    { fs: diskFileSystem, clock: systemClock, random: systemRandom },
  );
  await use(store).finally(() => store.close());
}

function assertFails(outcome: Outcome<unknown>, kind: string, message: RegExp): void {
  assert.ok(!outcome.ok, 'it succeeded');
  assert.equal(outcome.kind, kind, outcome.message);
  assert.match(outcome.message, message);
}

const SMALL = Buffer.from('some bytes');

const common = Object.entries(storeChecks).map(([name, check]): [string, Check] => [
  name,
  (stage) => withStore(stage, { endpoint: undefined }, check),
]);

export const s3Checks: Readonly<Record<string, Check>> = {
  ...Object.fromEntries(common),

  'a wrong secret is denied, and stays out of the message': (stage) =>
    withStore(stage, { credentials: { ...KEYS, secretAccessKey: 'hunter2' } }, async (store) => {
      for (const outcome of [await store.put('a', SMALL), await store.get('a')])
        assertFails(outcome, 'denied', /^s3:\/\/records denies access \(SignatureDoesNotMatch(?!.*hunter2)/);
    }),

  'without credentials, the message says where to set them': async (stage) => {
    delete process.env['AWS_ACCESS_KEY_ID'];
    await withStore(stage, {}, async (store) => {
      assertFails(await store.get('a'), 'denied', /needs credentials: set AWS_ACCESS_KEY_ID/);
    }).finally(() => (process.env['AWS_ACCESS_KEY_ID'] = KEYS.accessKeyId));
  },

  'in a missing bucket, no object counts as absent or deleted': (stage) =>
    withStore(stage, { bucket: 'missing' }, async (store) => {
      for (const outcome of [await store.get('a'), await store.delete('a'), await store.put('a', SMALL)])
        assertFails(outcome, 'unreachable', /^s3:\/\/missing does not exist/);
    }),

  'a byte that changes on its way fails the write, and leaves nothing': (stage) =>
    withStore(stage, {}, async (store) => {
      stage.relay.fault = ({ method }) => (method === 'PUT' ? 'change a byte' : undefined);
      assertFails(await store.put('a', SMALL), 'damaged', /BadDigest/);
      for (const size of [MIB, 9 * MIB])
        assertFails(await store.upload('a', sourceOf(noise(size))), 'damaged', /BadDigest/);
      assert.deepEqual(await stage.minio.keys(stage.prefix), []);
      assert.equal(await stage.minio.uploads(`${stage.prefix}a`), 0);
    }),

  'the parts of an upload that could not be aborted are removed later': (stage) =>
    withStore(stage, {}, async (store) => {
      stage.relay.fault = ({ path }) =>
        /partNumber=2|Abort/.test(path) ? { status: 403, code: 'AccessDenied' } : undefined;
      assertFails(await store.upload('a', sourceOf(noise(9 * MIB))), 'denied', /AccessDenied/);
      assert.equal(await stage.minio.uploads(`${stage.prefix}a`), 1);
      stage.relay.fault = undefined;
      valueOf(await store.abortUploads('a'));
      assert.equal(await stage.minio.uploads(`${stage.prefix}a`), 0);
    }),

  'a conditional write whose response was lost is no conflict': (stage) =>
    withStore(stage, {}, async (store) => {
      stage.relay.failOnce('lose the response');
      assert.equal(kindOf(await store.put('a', SMALL, 'absent')), 'ok');
      assert.equal(kindOf(await store.put('a', SMALL, 'absent')), 'conflict');
    }),

  'a download that breaks off or stalls continues where it was': (stage) =>
    withStore(stage, { attemptTimeoutMs: 4000 }, async (store) => {
      const bytes = noise(MIB);
      await stage.minio.put(`${stage.prefix}a`, bytes);
      for (const fault of ['cut the response', 'stall the response'] as const) {
        const targets = [Buffer.alloc(1000), Buffer.alloc(MIB - 1005)];
        stage.relay.failOnce(fault);
        valueOf(await store.read('a', 5, targets));
        assert.ok(Buffer.concat(targets).equals(bytes.subarray(5)), fault);
      }
    }),

  'a silent store is slow, by either timeout': async (stage) => {
    stage.relay.fault = () => 'never answer';
    for (const timeout of [{ attemptTimeoutMs: 100 }, { callTimeoutMs: 100 }])
      await withStore(stage, timeout, async (store) => assertFails(await store.get('a'), 'slow', /does not answer/));
  },

  'closing the store ends its requests': (stage) =>
    withStore(stage, {}, async (store) => {
      stage.relay.fault = () => {
        store.close();
        return 'never answer';
      };
      assertFails(await store.upload('a', sourceOf(noise(20 * MIB))), 'unreachable', /is closed/);
    }),
};
