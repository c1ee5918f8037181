import { parseAddress } from '../../base/index.ts';
import type { BrokerConfig } from '../../config/index.ts';
import type { Address } from '../../adapters/network/index.ts';

/** The addresses of controllers in the configs. */
export interface QuorumAddresses {
  /** Controllers for the first request. At least one of them must know the leader. */
  readonly bootstrap: readonly Address[];
  /** The addresses in `controller.quorum.voters` by node id. */
  readonly byId: ReadonlyMap<number, Address>;
}

export function quorumAddresses(config: BrokerConfig): QuorumAddresses {
  const byId = new Map(
    config.get('controller.quorum.voters').map((voter) => {
      const at = voter.indexOf('@');
      return [Number(voter.slice(0, at)), addressOf(voter.slice(at + 1))];
    }),
  );
  const servers = config.get('controller.quorum.bootstrap.servers').map(addressOf);
  return { bootstrap: servers.length > 0 ? servers : [...byId.values()], byId };
}

/** The definitions of the configs have checked the text. */
const addressOf = (text: string): Address => parseAddress(text) as Address;
