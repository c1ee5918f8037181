/** The functions of a test broker or cluster, called in code or through the control API. */
import { controlApp } from '../../src/test-kit/control/control-app.ts';
import type { FaultRule, Snapshot, TestBroker } from '../../src/test-kit/index.ts';

export interface Controls extends Pick<
  TestBroker,
  | 'clear'
  | 'reset'
  | 'snapshot'
  | 'restore'
  | 'createTopics'
  | 'produce'
  | 'records'
  | 'waitForRecords'
  | 'waitForTopic'
  | 'waitForGroup'
  | 'waitForZeroLag'
  | 'waitForTransaction'
> {
  advance(duration: string): Promise<void>;
  /** Resolves to the `wait` of the fault. */
  addFault(rule: FaultRule): Promise<ReturnType<TestBroker['addFault']>['wait']>;
  explain(group: string): Promise<string>;
  requests(): Promise<ReturnType<TestBroker['requests']>>;
}

export const inCode = (broker: TestBroker): Controls => ({
  ...broker,
  advance: (duration) => broker.clock.advance(duration),
  async addFault(rule) {
    const fault = broker.addFault(rule);
    return (count, options) => fault.wait(count, options);
  },
  explain: async (group) => broker.explain(group),
  requests: async () => broker.requests(),
});

const ERROR_NAMES: Readonly<Record<string, string>> = {
  timeout: 'WaitTimeoutError',
  tooManyRecords: 'TooManyRecordsError',
};

export function overHttp(broker: TestBroker): Controls {
  const app = controlApp(broker);
  const headers = { 'content-type': 'application/json', host: 'localhost' };
  /** Resolves to one property of the response. */
  async function call<T = void>(operation: string, parameters: object = {}, property = ''): Promise<T> {
    const response = await app.request(`/${operation}`, { method: 'POST', headers, body: JSON.stringify(parameters) });
    const body = (await response.json()) as Readonly<Record<string, string>>;
    if (response.ok) return body[property] as T;
    throw Object.assign(new Error(body['error']), { name: ERROR_NAMES[body['code'] ?? ''] ?? 'Error' });
  }
  return {
    clear: () => call('clear'),
    reset: () => call('reset'),
    snapshot: async (): Promise<Snapshot> => ({ id: await call('snapshot', {}, 'snapshot') }),
    restore: ({ id }) => call('restore', { snapshot: id }),
    createTopics: (...topics) => call('createTopics', { topics }),
    produce: (topic, ...records) => call('produce', { topic, records: records.flat() }, 'records'),
    records: (topic) => call('records', { topic }, 'records'),
    waitForRecords: (topic, match, options) => call('waitForRecords', { topic, match, ...options }, 'records'),
    waitForTopic: (topic, options) => call('waitForTopic', { topic, ...options }),
    waitForGroup: (group, options) => call('waitForGroup', { group, ...options }, 'members'),
    waitForZeroLag: (group, options) => call('waitForZeroLag', { group, ...options }),
    waitForTransaction: (transactionalId, options) =>
      call('waitForTransaction', { transactionalId, ...options }, 'result'),
    advance: (duration) => call('clock/advance', { duration }),
    async addFault(rule) {
      const fault = await call<string>('addFault', rule, 'fault');
      return (count, options) => call('fault/wait', { fault, count, ...options });
    },
    explain: (group) => call('explain', { group }, 'text'),
    requests: () => call('requests', {}, 'requests'),
  };
}
