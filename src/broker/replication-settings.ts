/** The settings for replication between brokers, read from the configs. */
import type { Clock } from '../base/index.ts';
import { readListeners, type BrokerConfig } from '../config/index.ts';
import type { ControllerRequests } from '../metadata/index.ts';
import type { Connect } from '../adapters/network/index.ts';
import { ReplicationThrottles, type FollowingSettings } from '../replication/index.ts';

export function followingSettings(
  config: () => BrokerConfig,
  connect: Connect,
  controller: ControllerRequests,
): FollowingSettings {
  const started = config();
  const listener = readListeners(started).listeners.interBrokerName;
  return {
    connect,
    controller,
    addressOf: (id, { brokers }) => brokers.get(id)?.endpoints.find((endpoint) => endpoint.listener === listener),
    fetchersPerLeader: () => config().get('num.replica.fetchers'),
    config: {
      minBytes: started.get('replica.fetch.min.bytes'),
      maxWaitMs: started.get('replica.fetch.wait.max.ms'),
      partitionMaxBytes: started.get('replica.fetch.max.bytes'),
      maxBytes: started.get('replica.fetch.response.max.bytes'),
      backoffMs: started.get('replica.fetch.backoff.ms'),
      timeoutMs: started.get('replica.socket.timeout.ms'),
      skipsCopied: () => config().get('follower.fetch.last.tiered.offset.enable'),
    },
  };
}

export function replicationThrottles(nodeId: number, config: () => BrokerConfig, clock: Clock): ReplicationThrottles {
  return new ReplicationThrottles({
    nodeId,
    clock,
    windowMs: config().get('replication.quota.window.size.seconds') * 1000,
    windows: config().get('replication.quota.window.num'),
    leaderBytesPerSecond: () => config().get('leader.replication.throttled.rate') ?? undefined,
    followerBytesPerSecond: () => config().get('follower.replication.throttled.rate') ?? undefined,
  });
}
