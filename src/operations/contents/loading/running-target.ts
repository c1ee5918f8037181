import { systemClock } from '../../../base/index.ts';
import { brokerTransport } from '../../../client/index.ts';
import type { ContentsTarget } from '../../../settings/index.ts';
import { helperClient, type ClusterAccess } from '../../target/index.ts';

/** Works on a broker or a local cluster of the command. */
export async function withTargetOf(
  running: ContentsTarget,
  work: (target: ClusterAccess) => Promise<void>,
  timeoutMs?: number,
): Promise<void> {
  const { access, schemaRegistry, image } = running;
  const client = helperClient(brokerTransport(access), timeoutMs);
  const target = { client, schemaRegistry, image, clock: systemClock, brokers: () => [], ready: async () => {} };
  await work(target).finally(() => client.close());
}
