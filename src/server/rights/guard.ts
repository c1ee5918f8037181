import type { Infer, Input, Message, MessagePair } from '../../wire/index.ts';
import { RefusedRequestError } from '../pipeline.ts';
import { noReply, type RequestContext, type Route } from '../route.ts';
import type { Rights } from './rights.ts';

/**
 * The result of authorizing a request: the whole response if nothing is allowed, or else the allowed part of the request.
 * `complete` adds the errors of the denied part to the response.
 */
export type GuardResult<Q extends Message, P extends Message> =
  | { readonly reply: Input<P> }
  | { readonly request: Infer<Q>; readonly complete?: ((reply: Input<P>) => Input<P> | Promise<Input<P>>) | undefined };

/** The authorization rules of one API. */
export interface Guard {
  readonly apiKey: number;
  readonly check: (request: unknown, rights: Rights, context: RequestContext) => GuardResult<Message, Message>;
}

export function guard<Q extends Message, P extends Message>(
  { request }: MessagePair<Q, P>,
  check: (request: Infer<Q>, rights: Rights, context: RequestContext) => GuardResult<Q, P>,
): Guard {
  return {
    apiKey: request.apiKey,
    check: (body, rights, context) =>
      check(body as Infer<Q>, rights, context) as unknown as GuardResult<Message, Message>,
  };
}

interface Checked {
  readonly context: RequestContext;
  readonly result: GuardResult<Message, Message>;
  readonly prepared?: unknown;
}

/** A route whose handler only gets the allowed part of each request. */
export function guarded(
  route: Route,
  { check }: Guard,
  rightsOf: (context: RequestContext, api: string) => Rights,
): Route {
  return {
    ...route,
    preparation(request, given): Checked | Promise<Checked> {
      const rights = rightsOf(given, route.name);
      const context = { ...given, rights };
      const result = check(request, rights, given);
      if ('reply' in result) return { context, result };
      const prepared = route.preparation(result.request, context);
      if (!(prepared instanceof Promise)) return { context, result, prepared };
      return prepared.then((loaded: unknown) => ({ context, result, prepared: loaded }));
    },
    handle(_, __, checked) {
      const { context, result, prepared } = checked as Checked;
      if ('reply' in result) return result.reply;
      const reply = route.handle(result.request, context, prepared);
      const { complete } = result;
      if (complete === undefined) return reply;
      const completed = (answer: unknown): unknown => {
        if (answer !== noReply) return complete(answer as Input<Message>);
        // Produce with acks=0 has no response, so the connection closes to report the error.
        context.connection.isRefused = true;
        throw new RefusedRequestError(`${route.name} was denied in part`);
      };
      return reply instanceof Promise ? reply.then(completed) : completed(reply);
    },
  };
}

/** Divides items into allowed and denied ones. */
export function divide<T>(items: readonly T[], isAllowed: (item: T) => boolean): [allowed: T[], denied: T[]] {
  const [allowed, denied]: [T[], T[]] = [[], []];
  for (const item of items) (isAllowed(item) ? allowed : denied).push(item);
  return [allowed, denied];
}
