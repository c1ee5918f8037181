import type { Clock } from '../base/index.ts';
import { describeGroupChange, type GroupEvent } from '../groups/index.ts';
import type { Cluster, MetadataImage } from '../metadata/index.ts';
import type { WatchedClients } from '../admin/index.ts';
import type { Replicas } from '../replication/index.ts';
import {
  ClientWatch,
  MemoryBudget,
  ownRequests,
  WATCH_BYTES,
  type Listeners,
  type OwnRequests,
  type Pipeline,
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

/** Facts that a broker knows, and that no API of Kafka returns. */
export interface BrokerActivity extends WatchedClients {
  readonly nodeId: number;
  readonly changes: readonly GroupChange[];
}

/** What the web console needs from a broker in its process. */
export interface ConsoleAccess {
  /** Sends requests as if they came through the listener that authenticates the users of the HTTP interfaces. */
  readonly request: OwnRequests;
  readonly security: Security['http'];
  /** In the foreground, the first call starts the watch of clients, so that it costs nothing without a console. */
  activity(): BrokerActivity;
}

/** The last state changes of groups. */
export class Rebalances {
  readonly changes: GroupChange[] = [];
  readonly add: (event: GroupEvent) => void;
  watch: ClientWatch | undefined;

  constructor(clock: Clock, next: ((event: GroupEvent) => void) | undefined) {
    this.add = (event) => {
      const { groupId, from, to, generation } = event;
      const reason = describeGroupChange(event.reason).slice(0, MAX_REASON_LENGTH);
      if (this.changes.push({ atMs: clock.now(), groupId, from, to, generation, reason }) > MAX_CHANGES)
        this.changes.shift();
      this.watch?.groupChanged(event);
      next?.(event);
    };
  }
}

interface Parts {
  readonly pipeline: Pipeline;
  readonly listening: Listeners;
  readonly security: Security;
  readonly rebalances: Rebalances;
  readonly cluster: Pick<Cluster, 'image'>;
  readonly replicas: Replicas;
}

export function watchClients(
  watch: ClientWatch,
  { networkClock: clock, current }: BrokerContext,
  { pipeline, listening, rebalances, cluster, replicas }: Parts,
): ClientWatch {
  watch.broker = { clock, config: () => current.value, image: () => cluster.image(), replicas };
  for (const connection of listening.contexts) watch.opened(connection);
  return (pipeline.watch = rebalances.watch = watch);
}

export function consoleAccess(context: BrokerContext, parts: Parts): ConsoleAccess {
  const { nodeId, staticConfig, networkClock: clock } = context;
  const { pipeline, security, rebalances, cluster } = parts;
  const image = (): MetadataImage => cluster.image();
  return {
    request: ownRequests(pipeline, { listener: listenerForHttp(staticConfig), clock, maxBytesAtOnce: 0 }),
    security: (endpoint) => security.http(endpoint),
    activity() {
      const watch =
        pipeline.watch ?? watchClients(new ClientWatch(new MemoryBudget(WATCH_BYTES, image)), context, parts);
      const topics = [...image().topics].map(({ name }) => name);
      return { nodeId, changes: rebalances.changes, clients: watch.list(), topics };
    },
  };
}
