/** Both ends of the channel between the process of `ottla start --brokers` and one of its brokers. */
import type { ChildProcess } from 'node:child_process';
import { within, type Clock } from '../../base/index.ts';
import type { Broker, BrokerActivity } from '../../broker/index.ts';
import type { LocalBroker } from '../../client/index.ts';
import { WireError } from '../../wire/index.ts';
import { apis, type Api } from '../../wire/messages/index.ts';
import type { Diagnosis } from './diagnosis.ts';

/** Environment variable with the node id, set only for the brokers of `ottla start --brokers`. */
export const BROKER_OF_CLUSTER = 'OTTLA_BROKER_OF_CLUSTER';

/** A suspended broker delays the console by this time. */
const ACTIVITY_MS = 1_000;

/** The first message of a broker, sent when clients can connect. */
export type StartedMessage = Pick<Broker, 'addresses' | 'openPorts' | 'metricsPort' | 'schemaRegistryPort'>;

type Request = Parameters<LocalBroker['request']>;
/** What the console asks of a broker. */
type Call =
  | 'activity'
  | 'findings'
  | { readonly group: string }
  | { readonly apiKey: number; readonly body: Request[1]; readonly options: Request[2] };
type ResultMessage = { readonly id: number } & (
  | { readonly result: unknown }
  | { readonly error: Pick<Error, 'name' | 'message'> }
);

export interface ChildBroker extends LocalBroker, Diagnosis {
  /** Empty if the broker does not answer. */
  activity(): Promise<BrokerActivity[]>;
}

/** The end of the console. A request to a process that has ended gets no response; the client's transport notices that. */
export function childBroker(child: ChildProcess, nodeId: number, clock: Clock): ChildBroker {
  const waiting = new Map<number, (message: ResultMessage) => void>();
  let lastId = 0;
  child.on('message', (message: ResultMessage) => waiting.get(message.id)?.(message));
  const send = <T>(call: Call): Promise<T> =>
    new Promise((answered, failed) => {
      const id = ++lastId;
      const settle = (message: ResultMessage): void => {
        waiting.delete(id);
        if ('error' in message)
          failed(new (message.error.name === 'WireError' ? WireError : Error)(message.error.message));
        else answered(message.result as T);
      };
      waiting.set(id, settle);
      child.send({ id, call }, (error) => error && settle({ id, error }));
    });
  return {
    nodeId,
    // A signal cannot be sent to another process.
    request: ({ request: { apiKey } }, body, options) =>
      send({ apiKey, body, options: { ...options, closing: undefined } }),
    findings: () => send('findings'),
    explain: (group) => send({ group }),
    activity: () => within(clock, ACTIVITY_MS, send<BrokerActivity[]>('activity'), []).catch(() => []),
  };
}

/** Stands in for SIGTERM, which on Windows kills a process. The broker must be ready. */
export const requestStop = (child: ChildProcess): void => void child.send({ call: 'stop' }, () => {});

/** The end of a broker. */
export interface Supervisor {
  readonly nodeId: number;
  /** From now on, the broker answers the calls of the console. */
  ready(broker: Broker, diagnosis: Diagnosis | undefined): void;
  /** Calls `then` when the process has ended for any reason. */
  onEnded(then: () => void): void;
}

/** Undefined if this process is not a broker of a local cluster. */
export function findSupervisor(): Supervisor | undefined {
  const nodeId = process.env[BROKER_OF_CLUSTER];
  if (nodeId === undefined || process.send === undefined) return undefined;
  // The callback takes the error of a closed channel.
  const send = (message: StartedMessage | ResultMessage): void => void process.send?.(message, () => {});
  return {
    nodeId: Number(nodeId),
    ready({ addresses, openPorts, metricsPort, schemaRegistryPort, forConsole }, diagnosis) {
      process.on('message', ({ id, call }: { readonly id: number; readonly call: Call | 'stop' }) => {
        if (call === 'stop') return void process.emit('SIGTERM');
        if (call === 'activity') return send({ id, result: [forConsole.activity()] });
        const answer =
          call === 'findings'
            ? diagnosis?.findings()
            : 'group' in call
              ? diagnosis?.explain(call.group)
              : forConsole.request(apis.get(call.apiKey) as Api, call.body, call.options);
        Promise.resolve(answer).then(
          (result) => send({ id, result }),
          ({ name, message }: Error) => send({ id, error: { name, message } }),
        );
      });
      send({ addresses, openPorts, metricsPort, schemaRegistryPort });
    },
    onEnded: (then) => (process.connected ? void process.once('disconnect', then) : then()),
  };
}
