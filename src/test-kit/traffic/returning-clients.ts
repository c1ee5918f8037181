import type { Logger } from '../../base/index.ts';
import type { ConnectionContext } from '../../server/index.ts';
import { Produce } from '../../wire/messages/index.ts';
import { warn } from '../../input/index.ts';
import { firstBatchIn, type Exchange } from '../../observing/index.ts';

/** A new client begins with one of the correlation ids up to this one. */
const MAX_FIRST_CORRELATION_ID = 1;

/** The fields by which requests and responses identify a group member or a producer. */
interface Identified {
  readonly memberId?: string | null;
  readonly producerId?: number;
}

/**
 * Warns about clients that outlive a reset, once for each client id. A new client can have the same client id, so an old one is
 * recognized by its member id, its producer id, or correlation ids that continue.
 */
export class ReturningClients {
  readonly #logger: Logger;
  /** The last request on each open connection. */
  readonly #open = new Map<ConnectionContext, Pick<Exchange, 'clientId' | 'correlationId'>>();
  /** The lowest last correlation id of the clients that the reset has disconnected, until their client id appears again. */
  readonly #disconnected = new Map<string | null, number>();
  /** For each member id and producer id, the number of resets before a broker gave it out. */
  readonly #given = new Map<string | number, number>();
  readonly #warned = new Set<string | null>();
  #resets = 0;

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  /** Notes the open connections before a reset. Returns the function to call when they are closed. */
  beforeReset(): () => void {
    const open = [...this.#open.values()].sort((one, other) => other.correlationId - one.correlationId);
    return () => {
      this.#resets++;
      for (const { clientId, correlationId } of open) this.#disconnected.set(clientId, correlationId);
    };
  }

  requested(exchange: Exchange): void {
    const { connection, clientId, correlationId } = exchange;
    if (!this.#open.has(connection)) connection.onClosed(() => this.#open.delete(connection));
    this.#open.set(connection, { clientId, correlationId });
    if (this.#resets === 0 || this.#warned.has(clientId)) return;
    const continues = correlationId > Math.max(this.#disconnected.get(clientId) ?? Infinity, MAX_FIRST_CORRELATION_ID);
    this.#disconnected.delete(clientId);
    if (!continues && (this.#given.get(senderOf(exchange) ?? '') ?? Infinity) >= this.#resets) return;
    this.#warned.add(clientId);
    warn(
      this.#logger,
      `the client ${JSON.stringify(clientId)} was connected before reset() or restore() and has come back. Its offsets, sequence ` +
        'numbers and schema ids are no longer valid, so it can lose or repeat records. Use clear() if clients stay connected ' +
        '(docs/testing/between-tests.md)',
    );
  }

  answered(_: Exchange, reply: unknown): void {
    const id = idIn(reply);
    if (id !== undefined && id !== '' && id !== -1) this.#given.set(id, this.#resets);
  }
}

function idIn(message: unknown): string | number | undefined {
  const { memberId, producerId } = (message ?? {}) as Identified;
  return memberId ?? producerId;
}

function senderOf(exchange: Exchange): string | number | undefined {
  const body = exchange.bodyOf(Produce.request);
  return body === undefined ? idIn(exchange.body) : firstBatchIn(body)?.producerId;
}
