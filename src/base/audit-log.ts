import type { Clock, Timer } from './clock.ts';
import type { Logger } from './logger.ts';
import { TokenBucket } from './token-bucket.ts';

const KIB = 1024;
const MESSAGE = 'audit';

/**
 * Each kind of event has its own share of the log, so that a flood of one kind hides no other. A client without rights cannot
 * cause a `change`.
 */
const BUDGETS = {
  change: { burstBytes: 16 * KIB * KIB, bytesPerSecond: 500 },
  commit: { burstBytes: KIB * KIB, bytesPerSecond: 100 },
  records: { burstBytes: KIB * KIB, bytesPerSecond: 100 },
  refusal: { burstBytes: 256 * KIB, bytesPerSecond: 100 },
  signIn: { burstBytes: 256 * KIB, bytesPerSecond: 100 },
} as const;
type Kind = keyof typeof BUDGETS;

/** Time, level and message of a line, bytes. */
const LINE_OVERHEAD = 70;
/** Limits in characters, because clients choose the texts. */
const MAX_TEXT_LENGTH = 300;
const MAX_DETAILS_LENGTH = 4_000;
const SUMMARY_MS = 60_000;
/** A summary names this many senders of each kind, and counts the others together. */
const MAX_SENDERS = 5;

export type AuditDetails = Iterable<readonly [name: string, value: string | number | boolean | null]>;

/** A change or an attempt at one. No field may contain a secret. */
export interface AuditEvent {
  readonly kind: Kind;
  readonly action: string;
  /** Type and name: `Topic:orders`. */
  readonly resource: string;
  /** Undefined if a client that failed to sign in gave no name. */
  readonly principal: string | undefined;
  readonly address: string;
  /** The client id. */
  readonly client?: string | undefined;
  /** `ok`, or the name of the error. */
  readonly result: string;
  readonly details?: AuditDetails | undefined;
}

export interface FailedSignIn {
  /** The name that the client gave. */
  readonly user: string | undefined;
  readonly address: string;
  /** The listener or the HTTP interface. */
  readonly listener: string;
  readonly reason: string;
}

type Sender = Partial<Pick<AuditEvent, 'action' | 'principal' | 'address'>>;

interface Share {
  readonly bucket: TokenBucket;
  readonly leftOut: Map<string, { readonly sender: Sender; count: number }>;
}

/** Writes one line with the message `audit` for each event, and counts the events above its limits in a line each minute. */
export class AuditLog {
  readonly figures = { failedSignIns: 0, leftOut: 0 };
  readonly #sink: Logger;
  readonly #clock: Clock;
  readonly #shares = new Map<Kind, Share>();
  #timer: Timer | undefined;

  constructor(sink: Logger, clock: Clock) {
    this.#sink = sink;
    this.#clock = clock;
  }

  write({ kind, action, resource, principal, address, client, result, details }: AuditEvent): void {
    const { bytesPerSecond } = BUDGETS[kind];
    const share = this.#shareOf(kind);
    const now = this.#clock.elapsed();
    const who = { principal: principal && clipped(principal), address };
    if (share.bucket.excessMs(bytesPerSecond, now) > 0) return this.#leaveOut(share, { action, ...who });
    const fields = {
      action,
      resource: clipped(resource),
      ...who,
      client: client && clipped(client),
      result,
      details: details && limited(details),
    };
    share.bucket.take(LINE_OVERHEAD + Buffer.byteLength(JSON.stringify(fields)), bytesPerSecond, now);
    this.#sink.info(MESSAGE, fields);
  }

  failedSignIn({ user, address, listener, reason }: FailedSignIn): void {
    this.figures.failedSignIns++;
    this.write({
      kind: 'signIn',
      action: 'SignIn',
      resource: `Listener:${listener}`,
      principal: user === undefined ? undefined : `User:${user}`,
      address,
      result: 'AUTHENTICATION_FAILED',
      details: [['reason', reason]],
    });
  }

  /** Logs the numbers of the events that were left out so far. */
  flush(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    for (const { leftOut } of this.#shares.values()) {
      for (const { sender, count } of leftOut.values()) this.#sink.warn(MESSAGE, { ...sender, leftOut: count });
      leftOut.clear();
    }
  }

  #shareOf(kind: Kind): Share {
    const { burstBytes, bytesPerSecond } = BUDGETS[kind];
    const share = this.#shares.get(kind) ?? {
      bucket: new TokenBucket((burstBytes / bytesPerSecond) * 1_000),
      leftOut: new Map(),
    };
    this.#shares.set(kind, share);
    return share;
  }

  #leaveOut({ leftOut }: Share, sender: Sender): void {
    this.figures.leftOut++;
    const own = JSON.stringify(sender);
    const key = leftOut.has(own) || leftOut.size < MAX_SENDERS ? own : '';
    const counted = leftOut.get(key) ?? { sender: key === '' ? {} : sender, count: 0 };
    counted.count++;
    leftOut.set(key, counted);
    this.#timer ??= this.#clock.after(SUMMARY_MS, () => this.flush());
  }
}

/** The same logger without the lines of audit logs. */
export const withoutAudit = (logger: Logger): Logger => ({
  debug: (message, fields) => logger.debug(message, fields),
  info: (message, fields) => void (message === MESSAGE || logger.info(message, fields)),
  warn: (message, fields) => void (message === MESSAGE || logger.warn(message, fields)),
  error: (message, fields) => logger.error(message, fields),
});

const clipped = (text: string): string =>
  text.length <= MAX_TEXT_LENGTH ? text : `${text.slice(0, MAX_TEXT_LENGTH)}…`;

function limited(details: AuditDetails): Record<string, unknown> | undefined {
  const kept: [string, unknown][] = [];
  let length = 0;
  let leftOut = 0;
  for (const [name, value] of details) {
    if (length > MAX_DETAILS_LENGTH) leftOut++;
    else {
      const entry: [string, unknown] = [clipped(name), typeof value === 'string' ? clipped(value) : value];
      length += JSON.stringify(entry).length;
      kept.push(entry);
    }
  }
  if (leftOut > 0) kept.push(['…', leftOut]);
  return kept.length === 0 ? undefined : Object.fromEntries(kept);
}
