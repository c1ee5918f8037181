import { lookup } from 'node:dns/promises';

/** The addresses of hosts whose limits are configured by name. A limit applies to all addresses of a host. */
export class Hosts {
  #names: readonly string[] = [];
  #byAddress: ReadonlyMap<string, string> = new Map();

  /** The name of the host with this address, if it is one of the names that `lookUp` has resolved. */
  nameOf(address: string): string | undefined {
    return this.#byAddress.get(address);
  }

  /** Resolves the names. An address among them resolves to itself. Until then, the previous result applies. */
  lookUp(names: readonly string[]): void {
    this.#names = names;
    void this.#resolve(names);
  }

  async #resolve(names: readonly string[]): Promise<void> {
    const found = names.map(async (name) => {
      const addresses = await lookup(name, { all: true }).catch(() => []);
      return addresses.map(({ address }) => [address, name] as const);
    });
    const byAddress = new Map((await Promise.all(found)).flat());
    if (names === this.#names) this.#byAddress = byAddress;
  }
}
