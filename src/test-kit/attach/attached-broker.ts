import type {
  AttachedBroker,
  AttachedClusterBroker,
  AttachOptions,
  Finding,
  GroupMember,
  ReceivedRecord,
  RecordMatch,
  RecordWaitOptions,
} from '../api/index.ts';
import { FindingsError } from '../../observing/index.ts';
import { expectsNone } from '../records/expectations.ts';
import { ControlClient } from './control-client.ts';
import { Predicates, recordInJson, recordOfJson, type Question } from './remote-records.ts';

type Overview = Pick<AttachedBroker, 'addresses' | 'bootstrapServers' | 'clusterId' | 'schemaRegistryUrl' | 'proxyUrl'>;
type Node = Pick<AttachedClusterBroker, 'nodeId' | 'address'>;

interface WaitStep {
  readonly records: readonly Readonly<Record<string, unknown>>[];
  readonly wait?: string;
  readonly questions?: readonly Question[];
}

/** The object that a test gets for a broker in another process. */
export async function attachedBroker(given: AttachOptions): Promise<AttachedBroker> {
  const control = new ControlClient(given, process.env);
  const run = async (operation: string, parameters?: object): Promise<void> =>
    void (await control.call(operation, parameters));
  const wait: (...args: Parameters<ControlClient['wait']>) => Promise<void> = async (...args) =>
    void (await control.wait(...args));
  /** Resolves to one property of the response. */
  const get = async <T>(name: string, operation: string, parameters?: object): Promise<T> =>
    (await control.call<Record<string, T>>(operation, parameters))[name] as T;
  const nodeOf = ({ nodeId, address }: Node): AttachedClusterBroker => {
    const on = (action: string) => () => run(`broker/${action}`, { nodeId });
    return {
      nodeId,
      address,
      kill: on('kill'),
      stop: on('stop'),
      restart: on('restart'),
      pause: on('pause'),
      resume: on('resume'),
    };
  };
  const { addresses, bootstrapServers, clusterId, schemaRegistryUrl, proxyUrl } =
    await control.call<Partial<Overview>>('');
  if (addresses === undefined || bootstrapServers === undefined || clusterId === undefined)
    throw new Error('this address is not that of a control API; use the one of --control');
  const nodes = addresses.length > 1 ? await get<Node[]>('brokers', 'brokers') : [];
  return {
    addresses,
    bootstrapServers,
    clusterId,
    schemaRegistryUrl,
    proxyUrl,
    clock: { advance: (duration, options) => control.call('clock/advance', { duration, ...options }) },

    clear: () => run('clear'),
    reset: () => run('reset'),
    snapshot: async () => ({ id: await get('snapshot', 'snapshot') }),
    restore: ({ id }) => run('restore', { snapshot: id }),
    createTopics: (...topics) => run('createTopics', { topics }),

    produce: async (topic, ...records) =>
      get('records', 'produce', { topic, records: records.flat().map(recordInJson) }),
    records: async (topic) => (await control.call<WaitStep>('records', { topic })).records.map(recordOfJson),
    waitForRecords: (topic, match = {}, options = {}) => waitForRecords(control, topic, match, options),
    checkReads: () => run('checkReads'),
    waitForTopic: (topic, options) => wait('waitForTopic', { topic, ...options }),
    waitForGroup: async (group, options) =>
      (await control.wait<{ members: GroupMember[] }>('waitForGroup', { group, ...options })).members,
    waitForZeroLag: (group, options) => wait('waitForZeroLag', { group, ...options }),
    waitForTransaction: async (transactionalId, options) =>
      (await control.wait<{ result: 'committed' | 'aborted' }>('waitForTransaction', { transactionalId, ...options }))
        .result,

    async addFault(rule) {
      // JSON would leave a function out, and the rule would then change every request.
      if (typeof rule === 'function' || Object.values(rule).some((each) => typeof each === 'function'))
        throw new Error(
          'a fault of an attached broker cannot have a function; select requests by api, topic or clientId',
        );
      const fault = await get<string>('fault', 'addFault', rule);
      return {
        wait: async (count, options) =>
          (await control[count === 0 ? 'call' : 'wait']<{ count: number }>('fault/wait', { fault, count, ...options }))
            .count,
        remove: () => run('fault/remove', { fault }),
      };
    },
    clearFaults: () => run('clearFaults'),
    startTurbulence: (options) => get('seed', 'startTurbulence', options),
    stopTurbulence: () => control.call('stopTurbulence'),

    findings: (options) => get('findings', 'findings', options),
    async assertNoFindings(options) {
      const { findings, text } = await control.call<{ findings: Finding[]; text: string }>('findings', options);
      if (findings.length > 0) throw new FindingsError(text);
    },
    explain: (group) => get('text', 'explain', { group }),
    requests: (last) => get('requests', 'requests', { last }),
    transcript: (last) => get('text', 'transcript', { last }),
    clearRequests: () => run('clearRequests'),

    brokers: nodes.map(nodeOf),
    leader: async (topic, partition, options) => nodeOf(await control.wait('leader', { topic, partition, ...options })),
    waitForReplicas: (topic, options) => wait('waitForReplicas', { topic, ...options }),

    stop: () => run('checkReads'),
    [Symbol.asyncDispose]: () => run('checkReads'),
  };
}

async function waitForRecords(
  control: ControlClient,
  topic: string,
  given: RecordMatch | readonly RecordMatch[],
  options: RecordWaitOptions,
): Promise<ReceivedRecord[]> {
  const predicates = new Predicates();
  const matches = [given].flat().map((each) => predicates.inJson(each, topic));
  const match = Array.isArray(given) ? matches : matches[0];
  // A wait for no records takes its timeout as the time to watch.
  let step = await control[expectsNone(given, options) ? 'call' : 'wait']<WaitStep>('waitForRecords', {
    topic,
    match,
    predicates: predicates.declared,
    ...options,
  });
  while (step.questions !== undefined) {
    const answers: boolean[] = [];
    for (const question of step.questions) answers.push(await predicates.answer(question));
    step = await control.call('wait/answer', { wait: step.wait, answers }, options);
  }
  return step.records.map(recordOfJson);
}
