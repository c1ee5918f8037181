import { Sequence, systemClock } from '../../base/index.ts';
import { THIS_BROKER } from '../../metadata/index.ts';
import { Frames, type Address, type Connect, type Link, type LinkEvents } from '../../adapters/network/index.ts';
import { ConnectionContext } from '../../server/index.ts';
import type { NodeProcess } from './node-process.ts';

export interface NodeListener {
  readonly process: NodeProcess;
  readonly listener: string;
}

const pairOf = (one: number, other: number): string => `${Math.min(one, other)} ${Math.max(one, other)}`;

/**
 * The connections between the nodes of a test cluster. They pass frames in memory, so that what a test sets up for its clients
 * (faults, the recorder, TLS, ACLs, an older release) does not apply to replication.
 */
export class NodeNetwork {
  readonly #find: (address: Address) => NodeListener | undefined;
  readonly #cuts = new Set<string>();
  readonly #links = new Set<NodeLink>();

  constructor(find: (address: Address) => NodeListener | undefined) {
    this.#find = find;
  }

  connectFrom(from: NodeProcess): Connect {
    return async (address, events) => {
      const to = this.#find(address);
      if (to === undefined || from.hasEnded) throw new Error('the node is not running');
      const link: NodeLink = new NodeLink({
        from,
        to,
        events,
        isCut: () => this.isCut(from.nodeId, to.process.nodeId),
        onClosed: () => this.#links.delete(link),
      });
      this.#links.add(link);
      return link;
    };
  }

  get hasCuts(): boolean {
    return this.#cuts.size > 0;
  }

  isCut(one: number, other: number): boolean {
    return this.#cuts.has(pairOf(one, other));
  }

  /** As with lost packets, connections stay open, and frames arrive after `heal` unless the sender has given up. */
  cut(one: number, other: number): void {
    this.#cuts.add(pairOf(one, other));
  }

  heal(): void {
    this.#cuts.clear();
  }

  /** Must be called after `heal`, and when a node has started, resumed or ended. */
  changed(): void {
    for (const link of this.#links) link.check();
  }
}

interface NodeLinkOptions {
  readonly from: NodeProcess;
  readonly to: NodeListener;
  readonly events: LinkEvents;
  readonly isCut: () => boolean;
  readonly onClosed: () => void;
}

/** Passes one request at a time, like a connection of a broker. */
class NodeLink implements Link {
  readonly #options: NodeLinkOptions;
  readonly #context: ConnectionContext;
  readonly #frames = new Frames();
  readonly #requests = new Sequence();
  /** Delivers the frame that is on its way. */
  #deliver: (() => void) | undefined;
  #isClosed = false;

  constructor(options: NodeLinkOptions) {
    this.#options = options;
    const { listener } = options.to;
    this.#context = new ConnectionContext({ id: 0, listener, clientAddress: '127.0.0.1', principal: THIS_BROKER });
  }

  write(bytes: Buffer): void {
    for (const frame of this.#frames.add(bytes))
      this.#requests.run(() => this.#exchange(frame)).catch(() => this.close());
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    const { from, events, onClosed } = this.#options;
    onClosed();
    this.#context.closed();
    from.networkClock.endOfTurn(() => events.closed());
  }

  check(): void {
    const { from, to, isCut } = this.#options;
    if (from.hasEnded || to.process.hasEnded) this.close();
    if (this.#isClosed || from.isPaused || to.process.isPaused || to.process.server === undefined || isCut()) return;
    this.#deliver?.();
    this.#deliver = undefined;
  }

  async #exchange(request: Buffer): Promise<void> {
    const { to, events } = this.#options;
    await this.#transit();
    const response = await to.process.server?.answerFrame(request, this.#context);
    if (response === undefined) return;
    await this.#transit();
    const size = Buffer.allocUnsafe(4);
    size.writeInt32BE(response.length);
    events.data(size);
    events.data(response);
  }

  /** Takes at least until the end of the turn, so that two nodes cannot block the event loop. */
  #transit(): Promise<void> {
    return new Promise((arrived) => {
      this.#deliver = arrived;
      systemClock.endOfTurn(() => this.check());
    });
  }
}
