/** An etcd cluster as an operator runs it, apart from Ottla. */
import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { systemClock } from '../../../src/base/index.ts';
import { EtcdGateway } from '../../../src/adapters/quorum-store/index.ts';
import { until } from '../../../test/support/until.ts';
import { freePort } from '../../support/brokers.ts';
import { Program } from '../../support/program.ts';
import { BRIDGE_ADDRESS } from './network.ts';

export class EtcdCluster {
  readonly members: readonly Program[];
  readonly ports: readonly number[];
  readonly #folder: string;

  private constructor(members: readonly Program[], ports: readonly number[], folder: string) {
    this.members = members;
    this.ports = ports;
    this.#folder = folder;
  }

  /** @param flags with `--cert-file`, clients need TLS */
  static async start(scratch: string, count: number, flags: readonly string[] = []): Promise<EtcdCluster> {
    const folder = mkdtempSync(join(scratch, 'etcd-'));
    const newPorts = (): Promise<number[]> => Promise.all(Array.from({ length: count }, freePort));
    const ports = await newPorts();
    const peers = (await newPorts()).map((port) => `http://127.0.0.1:${port}`);
    const scheme = flags.some((flag) => flag.startsWith('--cert-file')) ? 'https' : 'http';
    const members = ports.map((port, at) => {
      const url = `${scheme}://${BRIDGE_ADDRESS}:${port}`;
      const args = [
        ...[`--name=m${at}`, `--data-dir=${folder}/${at}`, '--logger=zap', '--log-level=warn', ...flags],
        ...[`--listen-client-urls=${url}`, `--advertise-client-urls=${url}`],
        ...[`--listen-peer-urls=${peers[at]}`, `--initial-advertise-peer-urls=${peers[at]}`],
        `--initial-cluster=${peers.map((peer, other) => `m${other}=${peer}`).join()}`,
      ];
      return new Program(`etcd ${at}`, { command: 'etcd', args });
    });
    for (const member of members) member.start();
    return new EtcdCluster(members, ports, folder);
  }

  /** As in `ottla.controller.store`. */
  get hosts(): string {
    return this.ports.map((port) => `${BRIDGE_ADDRESS}:${port}`).join();
  }

  /** Calls a member without TLS until it responds. */
  async post(method: string, body: object, at = 0): Promise<unknown> {
    const gateway = new EtcdGateway({ host: BRIDGE_ADDRESS, port: this.ports[at] ?? 0 }, systemClock);
    let response: unknown;
    await until(async () => {
      const reply = await gateway.post(method, body, 10_000);
      if (reply.kind === 'response') response = reply.body;
      return reply.kind === 'response';
    }, `a response to ${method}`);
    gateway.close();
    return response;
  }

  /** Kills the members, and removes their data. */
  async wipe(): Promise<void> {
    await Promise.all(this.members.map((member) => member.kill()));
    rmSync(this.#folder, { recursive: true, force: true });
  }
}
