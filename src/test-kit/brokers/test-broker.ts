import { randomUuid, systemRandom } from '../../base/index.ts';
import { formatAddress } from '../../adapters/http/index.ts';
import { createTopics, TOPIC_PROPERTIES } from '../../operations/target/index.ts';
import { warnOfUnknown } from '../../input/index.ts';
import type { Snapshot, TestBroker } from '../api/index.ts';
import { openTestConsole } from './console.ts';
import { findingMethods } from '../../observing/index.ts';
import type { Kit } from '../assembly/kit.ts';
import { brokerClock } from '../clock/broker-clock.ts';
import type { BrokerNode } from '../nodes/broker-node.ts';
import type { SavedNodes } from '../nodes/nodes.ts';
import { decoded } from '../recording/recorder.ts';
import { saveRecording, transcript, withoutRepetitions } from '../recording/recording-files.ts';
import { recordMethods } from '../records/record-methods.ts';
import { turbulenceMethods, withTurbulence } from './turbulence-methods.ts';
import { withKnownGroups } from '../clock/known-groups.ts';
import { waitMethods } from '../waits/waits.ts';

/** The contents of snapshots, which users cannot see. They are freed together with the snapshot. */
const states = new WeakMap<Snapshot, SavedNodes>();

export function stateOf(snapshot: Snapshot): SavedNodes {
  const state = states.get(snapshot);
  if (state === undefined) throw new Error('this is no snapshot of a broker in this process');
  return state;
}

/** The advertised address of the first listener. */
export function addressOf({ identity }: BrokerNode): { readonly host: string; readonly port: number } {
  const [address] = identity.addresses;
  if (address === undefined) throw new Error('a broker has a listener');
  return address;
}

/** The object that a test gets for a broker. That of a cluster extends it. */
export function testBroker(kit: Kit): TestBroker {
  const { nodes, activity, traffic } = kit;
  const { faults, history, recorder } = traffic;
  const addresses = nodes.brokerNodes.map((node) => formatAddress(addressOf(node)));
  const clock = withKnownGroups(brokerClock(nodes, traffic, activity), kit);
  return {
    addresses,
    bootstrapServers: addresses.join(),
    port: addressOf(nodes.first).port,
    metricsPort: nodes.first.identity.metricsPort,
    schemaRegistryUrl: nodes.schemaRegistryUrl,
    proxyUrl: kit.proxy?.url,
    controlUrl: undefined,
    security: nodes.settings.security,
    missing: kit.missing,
    // The snapshot of another broker brings its own id.
    get clusterId() {
      return nodes.first.identity.clusterId;
    },
    clock,

    clear: () => kit.clear(),
    reset: () => kit.reset(),
    async snapshot() {
      const snapshot: Snapshot = { id: randomUuid(systemRandom) };
      states.set(snapshot, await kit.save());
      return snapshot;
    },
    restore: async (snapshot) => kit.restore(stateOf(snapshot)),
    fork: async (snapshot) => testBroker(await kit.fork(snapshot && stateOf(snapshot))),

    addFault: (rule) => faults.add(rule),
    clearFaults: () => faults.clear(),
    ...turbulenceMethods(kit),

    explain(group) {
      const doubt = history.doubtOf(group);
      if (doubt !== undefined && doubt.meant !== 'often') throw new Error(doubt.text);
      const nothing = `nothing has happened to group ${group}`;
      return history.explain(group).join('\n') || (doubt === undefined ? nothing : `${nothing}. ${doubt.text}`);
    },
    requests: (last = Infinity) => recorder.last(last).flatMap((frames) => decoded(frames) ?? []),
    transcript: (last = 20) => withTurbulence(transcript(withoutRepetitions(recorder.frames, last)), kit),
    clearRequests: () => recorder.clear(),
    saveRequests: (path) => saveRecording(path, recorder.frames),
    openConsole: (port = 0) => openTestConsole(kit, { clock }, port),

    async createTopics(...topics) {
      await createTopics(nodes, topics);
      warnOfUnknown(
        nodes.settings.logger,
        topics,
        TOPIC_PROPERTIES,
        (name) => `createTopics ignores ${name} in topics`,
      );
    },
    ...recordMethods(kit),
    ...waitMethods(kit),
    ...findingMethods(traffic.findings),

    stop: () => kit.stop(),
    [Symbol.asyncDispose]: () => kit.stop(),
  };
}
