import { SeededRandom } from '../../../../src/base/index.ts';
import type { Tally } from '../../../support/tally.ts';
import { pick, type Fields } from '../fit.ts';
import { topicKnownToCoordinator } from '../lists/consumer-groups.ts';
import type { Address } from '../talk.ts';
import { Both, type Exchange, type Request } from './both.ts';
import { Clients, OWN_IDS } from './clients.ts';
import { Requests, type Protocols, type Topic } from './requests.ts';

const STEPS = 60;
const AT_ONCE = 4;

/** The state of a classic group in which the coordinator delays the response to a request. */
const heldIn: Readonly<Record<string, string>> = { JoinGroup: 'PreparingRebalance', SyncGroup: 'CompletingRebalance' };

/**
 * Sends random requests for a group to both brokers, and after each compares its response and the state of the group.
 * @param seeds `7` or `1-20`
 */
export async function compareRandomRequests(addresses: readonly Address[], seeds: string, tally: Tally): Promise<void> {
  const [, first, last = first] = /^(\d+)(?:-(\d+))?$/.exec(seeds) ?? [];
  if (first === undefined) throw new Error(`'${seeds}' is not a seed or a range of seeds`);
  const left = Array.from({ length: Number(last) - Number(first) + 1 }, (_, i) => Number(first) + i);
  const worker = async (): Promise<void> => {
    for (let seed = left.shift(); seed !== undefined; seed = left.shift())
      await compareSequence(addresses, seed, tally);
  };
  await Promise.all(Array.from({ length: AT_ONCE }, worker));
}

async function compareSequence(addresses: readonly Address[], seed: number, tally: Tally): Promise<void> {
  const both = new Both(addresses, `random-${seed}`);
  try {
    await run(both, `random-${seed}`, new SeededRandom(seed));
    tally.ok(`seed ${seed} (${both.trace.length})`);
  } catch (error) {
    tally.fail(`seed ${seed}, step ${both.trace.length}`, error);
    for (const [i, step] of both.trace.entries()) console.log(`   ${i + 1}. ${step}`);
  } finally {
    both.close();
  }
}

async function run(both: Both, prefix: string, random: SeededRandom): Promise<void> {
  const protocols = random.pick<Protocols>(['classic', 'consumer', 'both']);
  const groupId = `${prefix}-group`;
  const topic = async (what: string, partitions: number): Promise<Topic> => {
    const topicId = await both.prepare(async (talk) => {
      return (await topicKnownToCoordinator(talk, groupId, what, partitions)).topicId;
    });
    return { name: `${prefix}-${what}`, topicId, partitions };
  };
  const topics = [await topic('orders', 1 + random.below(4)), await topic('payments', 1)] as const;
  const clients = new Clients(protocols === 'classic' ? [] : OWN_IDS);
  const requests = new Requests(random, groupId, topics, protocols, clients);
  let waiting: Exchange[] = [];
  for (let i = 0; i < STEPS; i++) {
    const request = requests.next();
    waiting = waiting.filter((each) => !isForgotten(each.request, request));
    waiting.push(await both.send(request, request.api in heldIn));
    clients.observe(await stateOf(both, groupId, 'consumer'));
    const state = await stateOf(both, groupId, 'classic');
    const held = waiting.filter(({ request: { api }, isAnswered }) => !isAnswered && state === heldIn[api]);
    for (const exchange of waiting.filter((each) => !held.includes(each))) {
      const response = await both.response(exchange, clients.leader);
      if (response === undefined) return;
      clients.learn(exchange.request.value, response);
    }
    waiting = held;
  }
}

/**
 * Whether Apache Kafka never responds to a waiting request because of the next one. That happens if a member sends the same request
 * again, or leaves while it waits for its assignment.
 */
function isForgotten(waiting: Request, next: Request): boolean {
  const { memberId } = waiting.value;
  if (waiting.api === next.api) return memberId !== '' && memberId === next.value['memberId'];
  if (waiting.api !== 'SyncGroup' || next.api !== 'LeaveGroup') return false;
  return (next.value['members'] as Fields[]).some((each) => each['memberId'] === memberId || each['groupInstanceId']);
}

/** Compares a description of the group and returns its state. */
async function stateOf(both: Both, groupId: string, type: 'classic' | 'consumer'): Promise<string> {
  const request: Request =
    type === 'classic'
      ? { api: 'DescribeGroups', version: 6, value: { groups: [groupId] } }
      : { api: 'ConsumerGroupDescribe', version: 1, value: { groupIds: [groupId] } };
  return String(pick(await both.describe(request), 'groups', '$-group', 'groupState'));
}
