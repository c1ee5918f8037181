import { printable, type Clock, type Logger } from '../../base/index.ts';
import { principalText } from '../../metadata/index.ts';
import { hostInAcls, type AuthorizableClient, type AuthorizationResult } from '../../security/authorization/index.ts';

/** Limit of logged decisions per second, because a client that retries without pause could fill the disk. */
const MAX_PER_SECOND = 100;

export interface Action {
  readonly client: AuthorizableClient;
  /** Kafka's name of the operation. */
  readonly operation: string;
  /** Type, pattern type and name. */
  readonly resource: string;
  readonly api: string;
}

/** Logs denied and allowed operations, in the format of Apache Kafka's `kafka.authorizer.logger`. */
export class AuthorizerLog {
  readonly #logger: Logger;
  readonly #clock: Clock;
  /** Whether allowed operations are logged too, at level DEBUG. */
  readonly logsAllowed: () => boolean;
  #secondStartMs = -Infinity;
  #logged = 0;
  #leftOut = 0;

  constructor(options: { readonly logger: Logger; readonly clock: Clock; readonly logsAllowed: () => boolean }) {
    this.#logger = options.logger;
    this.#clock = options.clock;
    this.logsAllowed = options.logsAllowed;
  }

  log(result: AuthorizationResult, { client, operation, resource, api }: Action): void {
    const now = this.#clock.elapsed();
    if (now - this.#secondStartMs >= 1_000) {
      this.#secondStartMs = now;
      this.#logged = 0;
      if (this.#leftOut > 0) this.#logger.info(`${this.#leftOut} more authorization decisions were not logged`);
      this.#leftOut = 0;
    }
    if (++this.#logged > MAX_PER_SECOND) {
      this.#leftOut++;
      return;
    }
    const { isAllowed, rule } = result;
    const line =
      `Principal = ${principalText(client.principal)} is ${isAllowed ? 'Allowed' : 'Denied'} operation = ${operation} ` +
      `from host = ${hostInAcls(client.clientAddress)} on resource = ${resource} for request = ${api} ` +
      `with resourceRefCount = 1 based on rule ${rule}`;
    this.#logger[isAllowed ? 'debug' : 'info'](printable(line));
  }
}
