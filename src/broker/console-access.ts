import type { Clock } from '../base/index.ts';
import { describeGroupChange, type GroupEvent } from '../groups/index.ts';
import {
  ClientWatch,
  ownRequests,
  type Listeners,
  type OwnRequests,
  type Pipeline,
  type WatchedConnection,
} from '../server/index.ts';
import type { BrokerContext } from './context.ts';
import type { Security } from './security.ts';
import { listenerForHttp } from './sign-in-rules.ts';

/** Limits of the remembered changes of all groups, and of the text of one. */
const MAX_CHANGES = 2_000;
const MAX_REASON_LENGTH = 500;

interface GroupChange extends Pick<GroupEvent, 'groupId' | 'generation'> {
  readonly atMs: number;
  readonly from: string;
  readonly to: string;
  readonly reason: string;
}

/** What a broker knows and no API of Kafka tells. */
export interface BrokerActivity {
  readonly nodeId: number;
  readonly changes: readonly GroupChange[];
  readonly connections: readonly WatchedConnection[];
}

/** What the web console needs from a broker in its process. */
export interface ConsoleAccess {
  /** Requests as on the listener whose users the HTTP interfaces have. */
  readonly request: OwnRequests;
  readonly security: Security['http'];
  /** The first call starts the recording of requests and errors, so that it costs nothing without a console. */
  activity(): BrokerActivity;
}

/** The last state changes of groups. */
export class Rebalances {
  readonly changes: GroupChange[] = [];
  readonly add: (event: GroupEvent) => void;

  constructor(clock: Clock, next: ((event: GroupEvent) => void) | undefined) {
    this.add = (event) => {
      const { groupId, from, to, generation } = event;
      const reason = describeGroupChange(event.reason).slice(0, MAX_REASON_LENGTH);
      if (this.changes.push({ atMs: clock.now(), groupId, from, to, generation, reason }) > MAX_CHANGES)
        this.changes.shift();
      next?.(event);
    };
  }
}

interface Parts {
  readonly pipeline: Pipeline;
  readonly listening: Listeners;
  readonly security: Security;
  readonly rebalances: Rebalances;
}

export function consoleAccess(
  { nodeId, staticConfig, networkClock: clock }: BrokerContext,
  { pipeline, listening, security, rebalances }: Parts,
): ConsoleAccess {
  let watch: ClientWatch | undefined;
  return {
    request: ownRequests(pipeline, { listener: listenerForHttp(staticConfig), clock, maxBytesAtOnce: 0 }),
    security: (endpoint) => security.http(endpoint),
    activity() {
      watch ??= new ClientWatch(clock);
      pipeline.onReply = watch.replied;
      return { nodeId, changes: rebalances.changes, connections: watch.list(listening.contexts) };
    },
  };
}
