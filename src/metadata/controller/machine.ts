import type { Random } from '../../base/index.ts';
import type { BrokerConfig } from '../../config/index.ts';
import type { Machine } from '../../coordinator/index.ts';
import type { DiskNameRule } from '../../storage/index.ts';
import type { MetadataImage } from '../image.ts';
import type { MetadataRecord } from '../record.ts';
import { createAcls, deleteAcls } from './acls.ts';
import { alterPartitionReassignments } from './alter-partition-reassignments.ts';
import { alterPartition } from './alter-partition.ts';
import type { ControllerReply, ControllerRequest } from './apis.ts';
import { assignReplicasToDirs } from './assign-replicas-to-dirs.ts';
import { brokerEnded, brokerHeartbeat, registerBroker } from './brokers.ts';
import { PeriodicTasks, type TaskIntervals } from './periodic-tasks.ts';
import { alterClientQuotas } from './client-quotas.ts';
import { alterConfigs, incrementalAlterConfigs } from './configs.ts';
import { ControllerContext, EffectiveConfigs } from './context.ts';
import { createPartitions } from './create-partitions.ts';
import { createNextTopics, createTopics } from './create-topics.ts';
import { deleteTopics } from './delete-topics.ts';
import { electLeaders } from './elect-leaders.ts';
import { MutationQuotas } from './mutation-quotas.ts';
import {
  writeNextPart,
  NO_REQUEST,
  type ControllerDecision,
  type RemainingRecords,
  type RemainingTopics,
} from './partly-written.ts';
import { allocateProducerIds } from './producer-ids.ts';
import { createDelegationToken, expireDelegationToken, renewDelegationToken } from './delegation-tokens.ts';
import { alterUserScramCredentials } from './scram-credentials.ts';
import { BrokerSessions } from './broker-sessions.ts';
import { ControllerState } from './state.ts';
import { unregisterBroker } from './unregister-broker.ts';
import { unregisterController } from './unregister-controller.ts';
import { updateFeatures } from './update-features.ts';

export interface ControllerOptions {
  /** The metadata in the log so far. */
  readonly image: MetadataImage;
  /** The leader epoch of this controller. */
  readonly leaderEpoch: number;
  /** Static configs of the node. */
  readonly config: BrokerConfig;
  readonly random: Random;
  /** The broker in the process of the controller, if there is one. */
  readonly ownBrokerId: number | undefined;
  /** See BrokerSessionsOptions. */
  readonly silentMs?: ReadonlyMap<number, number>;
  readonly isStalled?: () => boolean;
  /** A lower limit for `metadata.max.idle.interval.ms`. */
  readonly minIdleMs?: number;
  /** For the controller's disk, which on one machine is that of the brokers too. */
  readonly diskNameRule?: DiskNameRule;
  /** Whether the node began with a copy of a data folder (`--from`). */
  readonly isPreloaded?: boolean | undefined;
}

/** The state that the active controller keeps only in memory. */
export interface ControllerMemory {
  readonly sessions: BrokerSessions;
  readonly periodicTasks: PeriodicTasks;
  readonly mutationQuotas: MutationQuotas;
}

/** The events of the machine are messages for the node's log. */
export type ControllerMachine = Machine<
  ControllerState,
  ControllerMemory,
  ControllerInput,
  ControllerReply,
  MetadataRecord,
  string
>;

/** A request, or the remaining part of a request in progress. */
export type ControllerInput = ControllerRequest | RemainingRecords | RemainingTopics;

/**
 * A failover must not wait for a backlog of clients' requests. The brokers' requests keep their order with the checks of sessions, so that no
 * session expires while its heartbeat waits.
 */
const OF_BROKERS: ReadonlySet<ControllerInput['api']> = new Set([
  'registerBroker',
  'brokerHeartbeat',
  'brokerEnded',
  'alterPartition',
  'assignReplicasToDirs',
  'allocateProducerIds',
]);

/** The state machine of the single-voter controller: requests in, records of the metadata log and responses out. */
export function controllerMachine({
  image,
  leaderEpoch,
  config,
  random,
  ownBrokerId,
  silentMs,
  isStalled,
  minIdleMs = 0,
  diskNameRule,
  isPreloaded = false,
}: ControllerOptions): ControllerMachine {
  let configs = new EffectiveConfigs(config, image);
  return {
    hard: () => new ControllerState(image, leaderEpoch),
    soft: (state, { elapsed }) => {
      const { brokers } = state.image as MetadataImage;
      const timeoutMs = config.get('broker.session.timeout.ms');
      const sessions = new BrokerSessions(brokers, elapsed, { timeoutMs, ownBrokerId, silentMs, isStalled });
      const periodicTasks = new PeriodicTasks(taskIntervals(config, minIdleMs), sessions);
      return { sessions, periodicTasks, mutationQuotas: new MutationQuotas() };
    },
    handle(state, { sessions, periodicTasks, mutationQuotas }, input, { elapsed: elapsedMs }) {
      const request = input.kind === 'request' ? input.request : undefined;
      const requestId = input.kind === 'request' ? input.requestId : NO_REQUEST;
      if (request?.api === 'writeNextPart') return writeNextPart(requestId, request.request);
      const now = state.image as MetadataImage;
      if (!configs.isOf(now)) configs = new EffectiveConfigs(config, now);
      const hasCopiedProducerIds = isPreloaded && now.producerIds.next === image.producerIds.next;
      const context = new ControllerContext(now, {
        configs,
        random,
        sessions,
        mutationQuotas,
        elapsedMs,
        diskNameRule,
        hasCopiedProducerIds,
      });
      const decision = request === undefined ? periodicTasks.run(context) : decide(context, request);
      const outcome = writeNextPart(requestId, { decision, written: 0 });
      return { ...outcome, events: context.events, wakeAt: periodicTasks.nextMs(elapsedMs) };
    },
    isUrgent(input) {
      if (input.kind === 'tick') return true;
      const { api, request } = input.request;
      // The controller stops with its own broker, so the changes that this heartbeat overtook would fail.
      if (api === 'brokerHeartbeat' && request.wantShutDown) return request.brokerId !== ownBrokerId;
      return OF_BROKERS.has(api);
    },
    replay: (state, record, { offset }) => state.replay(record, offset),
  };
}

function taskIntervals(config: BrokerConfig, minIdleMs: number): TaskIntervals {
  const unlessZero = (ms: number): number | undefined => (ms > 0 ? ms : undefined);
  const idleMs = config.get('metadata.max.idle.interval.ms');
  return {
    preferredLeaders: config.get('auto.leader.rebalance.enable')
      ? config.get('leader.imbalance.check.interval.seconds') * 1000
      : undefined,
    uncleanElections: unlessZero(config.get('unclean.leader.election.interval.ms')),
    noOp: idleMs > 0 ? Math.max(idleMs, minIdleMs) : undefined,
  };
}

function decide(
  context: ControllerContext,
  { api, request }: Exclude<ControllerInput, RemainingRecords>,
): ControllerDecision {
  switch (api) {
    case 'createTopics':
      return createTopics(context, request);
    case 'createNextTopics':
      return createNextTopics(context, request);
    case 'deleteTopics':
      return deleteTopics(context, request);
    case 'createPartitions':
      return createPartitions(context, request);
    case 'incrementalAlterConfigs':
      return incrementalAlterConfigs(context, request);
    case 'alterConfigs':
      return alterConfigs(context, request);
    case 'alterClientQuotas':
      return alterClientQuotas(context, request);
    case 'alterUserScramCredentials':
      return alterUserScramCredentials(context, request);
    case 'createAcls':
      return createAcls(context, request);
    case 'deleteAcls':
      return deleteAcls(context, request);
    case 'createDelegationToken':
      return createDelegationToken(context, request);
    case 'renewDelegationToken':
      return renewDelegationToken(context, request);
    case 'expireDelegationToken':
      return expireDelegationToken(context, request);
    case 'alterPartition':
      return alterPartition(context, request);
    case 'electLeaders':
      return electLeaders(context, request);
    case 'alterPartitionReassignments':
      return alterPartitionReassignments(context, request);
    case 'updateFeatures':
      return updateFeatures(context, request);
    case 'unregisterBroker':
      return unregisterBroker(context, request);
    case 'unregisterController':
      return unregisterController(context, request);
    case 'registerBroker':
      return registerBroker(context, request);
    case 'assignReplicasToDirs':
      return assignReplicasToDirs(context, request);
    case 'brokerHeartbeat':
      return brokerHeartbeat(context, request);
    case 'brokerEnded':
      return brokerEnded(context, request);
    case 'allocateProducerIds':
      return allocateProducerIds(context, request);
  }
}
