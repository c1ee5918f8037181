/**
 * Finds other brokers with the same `zookeeper.connect`, each of which would look healthy as a cluster of its own. A broker
 * creates one ephemeral node in the root of that ZooKeeper, which ends with its session, and lists the root. The name of the node
 * ends with an address of the broker, which docker/bin/zookeeper-broker reads.
 */
import { parseAddress, sleep, type Clock } from '../../base/index.ts';
import { splitList } from '../../config/index.ts';
import type { Address, Connect } from '../../adapters/network/index.ts';

/** ZooKeeper's shortest session with the default tick. */
const SESSION_MS = 4_000;
const POLL_MS = 1_000;
const MAX_PAUSE_MS = 30_000;
const MAX_FRAME_BYTES = 1024 * 1024;
const OP = { create: 1, getChildren: 8 } as const;
const EPHEMERAL = 1;
const READ = 1;
/** Request id, transaction id and error code. */
const REPLY_HEADER_BYTES = 16;

export interface Neighbour {
  readonly id: number;
  readonly host: string;
}

interface Self extends Neighbour {
  /** `host:port` for scripts in other containers, or empty. */
  readonly address: string;
}

interface Services {
  readonly connect: Connect;
  readonly clock: Clock;
}

/**
 * Resolves to the other brokers when there are any. Stays pending while there are none, or no ZooKeeper answers.
 * @param hasVoters whether the others are expected; the broker then only keeps its node
 */
export async function findNeighbours(
  zooKeepers: string,
  self: Self,
  services: Services,
  hasVoters = false,
): Promise<Neighbour[]> {
  const [, servers = '', chroot = ''] = /^([^/]*)(.*?)\/?$/.exec(zooKeepers.trim()) ?? [];
  const prefix = `ottla-broker:${encodeURIComponent(chroot)}:`;
  for (let pauseMs = POLL_MS; ; pauseMs = Math.min(pauseMs * 1.5, MAX_PAUSE_MS)) {
    for (const server of splitList(servers)) {
      const address = parseAddress(server, 2181) ?? { host: server, port: 2181 };
      const found = await watch(address, prefix, self, services, hasVoters);
      if (found.length > 0) return found;
    }
    await sleep(services.clock, pauseMs);
  }
}

/** Runs one session. Resolves to no brokers if it ends. */
function watch(
  to: Address,
  prefix: string,
  self: Self,
  { connect, clock }: Services,
  hasVoters: boolean,
): Promise<Neighbour[]> {
  return new Promise((resolve) => {
    const own = `${prefix}${self.id}:${self.host}:${self.address}`;
    let received = Buffer.alloc(0);
    let requestId = 0;
    let frames = 0;
    /** Until then, a node with this broker's id may be of its former container. */
    let formerEndsAt = Infinity;
    const send = (...parts: Buffer[]): void => void link.then((open) => open?.write(sized(Buffer.concat(parts))));
    const list = (): void => send(int(++requestId), int(OP.getChildren), text('/'), Buffer.of(0));
    // Repeated, because the node of a former process with the same name disappears when its session ends.
    const register = (): void =>
      send(
        int(++requestId),
        int(OP.create),
        text(`/${own}`),
        int(0),
        int(1),
        int(READ),
        text('world'),
        text('anyone'),
        int(EPHEMERAL),
      );
    const poll = (names: readonly string[]): void => {
      if (!names.includes(own)) register();
      list();
    };
    const onFrame = (frame: Buffer): void => {
      if (++frames === 1) {
        const sessionMs = frame.length >= 8 ? frame.readInt32BE(4) : SESSION_MS;
        formerEndsAt = clock.elapsed() + 2 * sessionMs;
        return poll([]);
      }
      if (frame.length < REPLY_HEADER_BYTES || frame.readInt32BE(0) !== requestId) return;
      const names = strings(frame.subarray(REPLY_HEADER_BYTES));
      const others = names
        .filter((name) => name.startsWith(prefix) && name !== own)
        .map((name) => name.slice(prefix.length).split(':'))
        .map(([id, host = '']) => ({ id: Number(id), host }))
        .filter(({ id }) => id !== self.id || clock.elapsed() >= formerEndsAt);
      // The session is left to expire, so that the others see this broker too.
      if (others.length > 0 && !hasVoters) resolve(others);
      else clock.after(POLL_MS, () => poll(names));
    };
    const data = (bytes: Buffer): void => {
      received = Buffer.concat([received, bytes]);
      while (received.length >= 4) {
        const end = 4 + received.readUInt32BE(0);
        if (end > MAX_FRAME_BYTES) return void link.then((open) => open?.close());
        if (received.length < end) return;
        onFrame(received.subarray(4, end));
        received = received.subarray(end);
      }
    };
    const link = connect(to, { data, closed: () => resolve([]) }).catch(() => void resolve([]));
    // ConnectRequest: protocol version, last transaction id, timeout, session id, password, read-only.
    send(int(0), Buffer.alloc(8), int(SESSION_MS), Buffer.alloc(8), sized(Buffer.alloc(16)), Buffer.of(0));
  });
}

function int(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32BE(value);
  return bytes;
}

const sized = (bytes: Buffer): Buffer => Buffer.concat([int(bytes.length), bytes]);
const text = (value: string): Buffer => sized(Buffer.from(value));

/** Reads a vector of strings up to the end of the bytes. */
function strings(bytes: Buffer): string[] {
  const found: string[] = [];
  for (let at = 4; at + 4 <= bytes.length;) {
    const end = at + 4 + bytes.readUInt32BE(at);
    found.push(bytes.toString('utf8', at + 4, Math.min(end, bytes.length)));
    at = end;
  }
  return found;
}
