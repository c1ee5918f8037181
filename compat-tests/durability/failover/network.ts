/** Machines on a bridge. This process must have namespaces of its own, with which they end. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { output } from '../../platforms/image/image.ts';
import type { Command } from '../../support/program.ts';

const SUBNET = '10.0.0';
/** The address of this process and of the clients. */
export const BRIDGE_ADDRESS = `${SUBNET}.254`;
export const addressOf = (number: number): string => `${SUBNET}.${number}`;

export function makeBridge(): void {
  const add = 'ip link add name bridge0 address 02:00:00:00:00:01 up type bridge';
  output('sh', '-ec', `ip link set lo up; ${add}; ip address add ${BRIDGE_ADDRESS}/24 dev bridge0`);
}

const machines = new Map<number, Promise<Machine>>();

/** A network namespace. It outlives its programs, so the port of a killed one refuses connections. */
export class Machine {
  readonly address: string;
  readonly #link: string;
  readonly #enter: readonly string[];

  private constructor(number: number, pid: number | undefined) {
    this.address = addressOf(number);
    this.#link = `veth${number}`;
    this.#enter = ['--net', '--target', String(pid)];
    output('ip', 'link', 'add', 'name', this.#link, 'up', 'type', 'veth', 'peer', 'name', 'eth0', 'netns', String(pid));
    const setUp = `ip link set lo up; ip link set eth0 up; ip address add ${this.address}/24 dev eth0`;
    output('nsenter', ...this.#enter, 'sh', '-ec', setUp);
  }

  /** The connected machine with this number. */
  static async at(number: number): Promise<Machine> {
    const create = async (): Promise<Machine> => {
      const holder = spawn('unshare', ['--net', 'sh', '-c', 'echo; read end']);
      await once(holder.stdout, 'data');
      return new Machine(number, holder.pid);
    };
    if (!machines.has(number)) machines.set(number, create());
    const machine = await (machines.get(number) as Promise<Machine>);
    machine.connect();
    return machine;
  }

  /** The program gets the process id of the returned command, and a session of its own, as the brokers of other suites do. */
  inside({ command, args }: Command): Command {
    return { command: 'nsenter', args: [...this.#enter, 'setsid', command, ...args] };
  }

  /** Packets are lost without a reply. */
  cutOff(): void {
    output('ip', 'link', 'set', this.#link, 'nomaster');
  }

  connect(): void {
    output('ip', 'link', 'set', this.#link, 'master', 'bridge0');
  }
}
