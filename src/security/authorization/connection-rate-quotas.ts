import type { ClientQuotas } from '../../metadata/index.ts';
import { Hosts } from './hosts.ts';

/** The quota for new connections per second from an address or a host. */
const QUOTA = 'connection_creation_rate';

/** The connection rates that the quotas allow for addresses. The quota of a host name applies to all addresses of the host. */
export class ConnectionRateQuotas {
  readonly #quotas: () => ClientQuotas;
  /** The quotas whose host names were looked up last. */
  #lookedUp: ClientQuotas | undefined;
  readonly #hosts = new Hosts();

  constructor(quotas: () => ClientQuotas) {
    this.#quotas = quotas;
  }

  /**
   * The limit of an address; undefined if it has none. After a change of the quotas, a new host name applies when it has been
   * resolved.
   */
  of(address: string): number | undefined {
    const quotas = this.#quotas();
    if (quotas !== this.#lookedUp) {
      this.#lookedUp = quotas;
      this.#hosts.lookUp([...quotas].flatMap(({ entity }) => entity.get('ip') ?? []));
    }
    const limitOf = (ip: string | null): number | undefined => quotas.of(new Map([['ip', ip]])).get(QUOTA);
    const host = this.#hosts.nameOf(address);
    return limitOf(address) ?? (host === undefined ? undefined : limitOf(host)) ?? limitOf(null);
  }
}
