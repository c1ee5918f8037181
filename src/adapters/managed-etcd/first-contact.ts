import { sleep, type Logger } from '../../base/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { LOG_AFTER_MS, PAUSE_MS, type EtcdServices } from './managed-etcd.ts';
import { emptyDescription } from './membership.ts';
import { otherVoters, type VoterOptions } from './other-voter.ts';

/** What a voter serves while it calls `votersRunEtcd`. */
export const undecidedServices = (options: Pick<VoterOptions, 'nodeId' | 'voters'>): EtcdServices => ({
  manage: async () => emptyDescription(options),
  tunnel: async () => ({ errorCode: ErrorCode.NONE, bytes: Buffer.alloc(0), isClosed: true }),
});

/**
 * For a voter with a new folder: whether the others run etcd, or are all new too. It may be the wiped node of a cluster without a
 * store. Waits without a limit.
 */
export async function votersRunEtcd(options: VoterOptions & { readonly logger: Logger }): Promise<boolean> {
  const { clock, logger } = options;
  const others = otherVoters(options);
  const logsFromMs = clock.elapsed() + LOG_AFTER_MS;
  let logged = '';
  try {
    for (; ; await sleep(clock, PAUSE_MS.waiting)) {
      const findings = await Promise.all(others.map((other) => other.ask('describe')));
      if (findings.some(({ description }) => description?.folderId)) return true;
      if (findings.some((each) => each.description === undefined && each.runsWithoutEtcd)) return false;
      const obstacles = findings.flatMap(({ obstacle }) => obstacle ?? []).join('; ');
      if (obstacles === '') return true;
      if (clock.elapsed() >= logsFromMs && obstacles !== logged)
        logger.warn(`this node waits for ${(logged = obstacles)}`);
    }
  } finally {
    for (const other of others) other.close();
  }
}
