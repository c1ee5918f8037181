import type { AuditLog, Clock } from '../../base/index.ts';
import { principalText, type MetadataImage } from '../../metadata/index.ts';
import { ErrorCode, errorName } from '../../wire/index.ts';
import { OffsetCommit, Produce, type OffsetCommitRequest, type ProduceRequest } from '../../wire/messages/index.ts';
import type { ConnectionContext } from '../connections/connection-context.ts';
import type { RequestContext, Route } from '../route.ts';
import { accessChanges } from './access-changes.ts';
import type { Change } from './change.ts';
import { configChanges } from './config-changes.ts';
import { offsetChanges } from './offset-changes.ts';
import { OffsetResets } from './offset-resets.ts';
import { writesWatchedTopic, writtenRecords } from './record-changes.ts';
import { topicChanges } from './topic-changes.ts';

const READERS = new Map(
  [...topicChanges, ...configChanges, ...accessChanges, ...offsetChanges, writtenRecords].map(({ apiKey, read }) => [
    apiKey,
    read,
  ]),
);

/** Frequent requests have budgets of their own. */
const KINDS = new Map<string, 'commit' | 'records'>([
  ['OffsetCommit', 'commit'],
  ['Produce', 'records'],
]);

/** After these errors, the change may have been made. */
const UNDECIDED: readonly (number | undefined)[] = [
  undefined,
  ErrorCode.REQUEST_TIMED_OUT,
  ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND,
];

/**
 * Makes the routes that change something write to the audit log, and returns the others as they are. Must be applied after
 * authorization, so that denied requests are logged too.
 */
export function audited(
  routes: readonly Route[],
  { audit, image, clock }: { readonly audit: AuditLog; readonly image: () => MetadataImage; readonly clock: Clock },
): Route[] {
  const resets = new OffsetResets(clock);
  /** Of these APIs, only some requests are changes. */
  const filters = new Map<number, (request: unknown, connection: ConnectionContext) => boolean>([
    [OffsetCommit.request.apiKey, (request, connection) => resets.includes(request as OffsetCommitRequest, connection)],
    [
      Produce.request.apiKey,
      (request, connection) => writesWatchedTopic(request as ProduceRequest, connection, image()),
    ],
  ]);
  return routes.map((route) => {
    const read = READERS.get(route.apiKey);
    if (read === undefined) return route;
    const isChange = filters.get(route.apiKey);
    return {
      ...route,
      handle(request, context, prepared) {
        const { connection } = context;
        const reply = route.handle(request, context, prepared);
        // The broker that forwards a request logs it.
        if (connection.isForwarded || isChange?.(request, connection) === false) return reply;
        const log = (response: object): void => {
          for (const change of read(request, response, image())) writeChange(audit, route.name, change, context);
        };
        // Handlers leave out fields that have their default.
        const answered = (response: unknown): unknown => {
          log({ errorCode: ErrorCode.NONE, ...(response as object) });
          return response;
        };
        if (!(reply instanceof Promise)) return answered(reply);
        return reply.then(answered, (error: unknown) => {
          log({});
          throw error;
        });
      },
    };
  });
}

/** @param action the name of the API */
export function writeChange(
  audit: AuditLog,
  action: string,
  { resource, errorCode, details }: Change,
  { connection, clientId }: RequestContext,
): void {
  const isUndecided = UNDECIDED.includes(errorCode);
  const isOk = errorCode === ErrorCode.NONE;
  audit.write({
    kind: !isOk && !isUndecided ? 'refusal' : (KINDS.get(action) ?? 'change'),
    action,
    resource,
    principal: principalText(connection.principal),
    address: connection.clientAddress,
    client: clientId ?? undefined,
    result: isOk ? 'ok' : isUndecided ? 'unknown' : errorName(errorCode as number),
    details,
  });
}
