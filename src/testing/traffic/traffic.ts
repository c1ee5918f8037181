import type { Interceptor } from '../../server/index.ts';
import { Exchange } from './exchange.ts';

/** Observes the requests of clients and their responses without changing them. */
export interface Observer {
  requested?(exchange: Exchange): void;
  /** @param reply the decoded response, before it is sent */
  answered?(exchange: Exchange, reply: unknown): void;
}

/** Passes requests and responses to the observers. */
export function withObservers(observers: readonly Observer[], next: Interceptor): Interceptor {
  return (frame, connection, run) => {
    const exchange = Exchange.read(frame, connection);
    if (exchange === undefined) return next(frame, connection, run);
    for (const observer of observers) observer.requested?.(exchange);
    return next(frame, connection, (change, other) =>
      run((given) => {
        const reply = change === undefined ? given : change(given);
        for (const observer of observers) observer.answered?.(exchange, reply);
        return reply;
      }, other),
    );
  };
}
