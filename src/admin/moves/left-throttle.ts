/** Finds and removes the throttle of a move whose process has ended early. */
import { ErrorCode } from '../../wire/index.ts';
import {
  allSucceeded,
  alterConfigs,
  askEachBroker,
  canBeHidden,
  describeCluster,
  describeConfigs,
  describeTopics,
  listReassignments,
  type CallOptions,
  type Client,
  type ConfigChange,
  type ConfigResource,
} from '../../client/index.ts';
import { OWN_SOURCES, THROTTLE_CONFIGS } from './throttle.ts';

type OwnConfig = ConfigResource & { readonly config: string; readonly value: string };

const RATES = Object.values(THROTTLE_CONFIGS.rate);

export interface LeftThrottle {
  /** The topics whose replicas it slows down when they catch up; none if no throttle is left. */
  readonly topics: readonly string[];
  /** Removes what it can, and then rejects if a broker that is down may keep its rate. */
  readonly remove: () => Promise<void>;
}

const NO_THROTTLE: LeftThrottle = { topics: [], remove: () => Promise.resolve() };

/**
 * A throttle is left if topics list single replicas, a broker may have a rate, and no reassignment is in progress. The list `*` is
 * an operator's lasting choice, so it stays, and with it the rates. They also stay if ACLs can hide a topic with that list.
 */
export async function leftThrottle(client: Client): Promise<LeftThrottle> {
  if ((await listReassignments(client)).length > 0) return NO_THROTTLE;
  const names = (await describeTopics(client)).map(({ name }) => name);
  const lists = await ownConfigs(client, 'topic', names, Object.values(THROTTLE_CONFIGS.replicas));
  const left = lists.filter(({ value }) => value !== '*');
  if (left.length === 0) return NO_THROTTLE;
  const byBroker = await ratesByBroker(client);
  const rates = [...byBroker.values()].flat();
  const down = [...new Set(left.flatMap(listedBrokers))].filter((nodeId) => !byBroker.has(nodeId));
  // A move can have started during the search.
  if (rates.length + down.length === 0 || (await listReassignments(client)).length > 0) return NO_THROTTLE;
  return {
    topics: [...new Set(left.map(({ name }) => name))],
    async remove() {
      if (left.length < lists.length || (await canBeHidden(client, 'Topic'))) return unset(client, left);
      await unset(client, [...left, ...rates]);
      if (down.length > 0) throw new Error(down.map(remainingRate).join('\n'));
    },
  };
}

/** A check before `leftThrottle` for callers that repeat it: it does not read the configs of all topics. */
export async function mayHaveThrottle(client: Client): Promise<boolean> {
  if ((await describeCluster(client)).brokers.some(({ isFenced }) => isFenced)) return true;
  return [...(await ratesByBroker(client)).values()].some((rates) => rates.length > 0);
}

/** A list has the form `partition:broker,…`. */
const listedBrokers = ({ value }: OwnConfig): number[] => [...value.matchAll(/:(\d+)/g)].map(([, id]) => Number(id));

const remainingRate = (nodeId: number): string =>
  `the topics are no longer throttled, but broker ${nodeId} is down and may keep its rate; ` +
  `if it returns, run \`ottla configs unset --broker ${nodeId} ${RATES.join(' ')}\``;

/** Has an entry for each running broker. */
async function ratesByBroker(client: Client): Promise<Map<number, OwnConfig[]>> {
  const ask = async (nodeId: number, options: CallOptions): Promise<[number, OwnConfig[]]> => [
    nodeId,
    await ownConfigs(client, 'broker', [String(nodeId)], RATES, options),
  ];
  return new Map(await askEachBroker(client, ask));
}

async function unset(client: Client, configs: readonly OwnConfig[]): Promise<void> {
  const resources = [...Map.groupBy(configs, ({ type, name }) => `${type} ${name}`).values()].map((all) => ({
    ...(all[0] as ConfigResource),
    changes: all.map(({ config }): ConfigChange => ({ operation: 'delete', name: config })),
  }));
  allSucceeded(await alterConfigs(client, resources));
}

async function ownConfigs(
  client: Client,
  type: 'broker' | 'topic',
  owners: readonly string[],
  names: readonly string[],
  { timeoutMs }: CallOptions = {},
): Promise<OwnConfig[]> {
  const described = await describeConfigs(
    client,
    owners.map((name) => ({ type, name })),
    { names, timeoutMs },
  );
  return allSucceeded(described.filter(({ error }) => error?.code !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)).flatMap(
    ({ name, configs }) =>
      configs.flatMap(({ name: config, value, configSource }) =>
        value && OWN_SOURCES.includes(configSource) ? { type, name, config, value } : [],
      ),
  );
}
