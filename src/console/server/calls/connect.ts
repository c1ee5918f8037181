/** Kafka Connect. A worker knows no ACLs, so the rights on the cluster decide: Describe to look, and Alter to change. */
import { isError } from '../../../base/index.ts';
import { clusterRights, compareNames } from '../../../client/index.ts';
import { exactJson, parseExactJson } from '../../../serde/index.ts';
import type { ConnectorCheck, ConnectorRow, ConnectorState } from '../../api.ts';
import type { Handlers } from '../call.ts';
import { Secrets, type Config } from '../connect/secrets.ts';
import { askWorker, pathPart } from '../connect/worker.ts';
import { INT32_MAX, type Fields } from '../fields.ts';
import { checking, Refusal } from '../refusal.ts';
import type { Session } from '../session.ts';

type Ask = <T>(method: string, path: string, body?: unknown) => Promise<T>;

interface State {
  readonly state: string;
  readonly worker_id: string;
  readonly trace?: string;
}

interface Status {
  readonly type?: string;
  readonly connector: State;
  readonly tasks: readonly (State & { readonly id: number })[];
}

interface Definition {
  readonly name: string;
  readonly type: string;
  readonly required: boolean;
  readonly documentation: string | null;
}

interface Validation {
  readonly configs: readonly {
    readonly definition: Definition | null;
    readonly value: { readonly name: string; readonly errors: readonly string[] } | null;
  }[];
}

const ACTIONS = {
  pause: ['PUT', 'pause'],
  resume: ['PUT', 'resume'],
  stop: ['PUT', 'stop'],
  restart: ['POST', 'restart?includeTasks=true'],
} as const;

async function workerOf({ target: { connectUrl }, client }: Session, right: 'Describe' | 'Alter'): Promise<Ask> {
  if (connectUrl === undefined)
    throw new Refusal('off', 'start the console with the URL of a worker: `ottla console --connect URL`');
  if (!(await clusterRights(client))(right))
    throw new Refusal('denied', `Kafka Connect needs ${right} on the cluster here`);
  return (...request) => askWorker(connectUrl, ...request);
}

const pathIn = (input: Fields): string => `/connectors/${pathPart(input.text('name'))}`;

const unlessMissing = (error: unknown): undefined => {
  if (isError<Refusal>(error, 'Refusal') && error.kind === 'missing') return undefined;
  throw error;
};

async function secretsIn(ask: Ask, config: Config): Promise<Secrets> {
  const path = `/connector-plugins/${pathPart(config['connector.class'] ?? '')}/config`;
  const definitions = await ask<Definition[]>('GET', path).catch(unlessMissing);
  // Without its class, any value of a connector can be a password.
  const passwords =
    definitions?.filter(({ type }) => type === 'PASSWORD').map(({ name }) => name) ??
    Object.keys(config).filter((name) => !/^(name|connector\.class|tasks\.max|topics?)$/.test(name));
  return new Secrets(config, passwords);
}

const secretsAt = async (ask: Ask, path: string): Promise<Secrets> =>
  secretsIn(ask, await ask<Config>('GET', `${path}/config`));

/** Runs a request whose error can quote a secret. */
const scrubbing = <T>({ scrubbed }: Secrets, request: Promise<T>): Promise<T> =>
  request.catch((error: unknown) => {
    throw isError<Refusal>(error, 'Refusal') ? new Refusal(error.kind, scrubbed(error.message)) : error;
  });

/** A new connector has no status for a moment. */
function rowOf(name: string, config: Config, status: Status | undefined, secrets: Secrets | undefined): ConnectorRow {
  const stateOf = ({ state, worker_id: worker, trace }: State): ConnectorState => ({
    state,
    worker,
    trace: trace === undefined ? null : (secrets?.scrubbed(trace) ?? null),
  });
  return {
    ...stateOf(status?.connector ?? { state: 'UNKNOWN', worker_id: '' }),
    name,
    type: status?.type ?? 'unknown',
    class: config['connector.class'] ?? '',
    tasks: status?.tasks.map((task) => ({ id: task.id, ...stateOf(task) })) ?? [],
  };
}

/** The config of the input with its secrets, and what the worker says about it. */
async function validated(
  ask: Ask,
  input: Fields,
): Promise<{ config: Config; secrets: Secrets; check: ConnectorCheck }> {
  const edited = input.map('config', (all, name) => (all.has(name) ? all.content(name) : null));
  const before = input.isSet('isNew') ? new Secrets({}, []) : await secretsAt(ask, pathIn(input));
  const config = { ...before.restoredIn(edited), name: input.text('name') } as Config;
  const className = config['connector.class'];
  if (typeof className !== 'string') throw new Refusal('invalid', 'the config needs connector.class');
  const secrets = await secretsIn(ask, config);
  const path = `/connector-plugins/${pathPart(className)}/config/validate`;
  const { configs } = await scrubbing(secrets, ask<Validation>('PUT', path, config));
  const errors = configs.flatMap(({ definition, value }) =>
    (value?.errors ?? []).map((message) => ({
      config: value?.name ?? '',
      message: secrets.scrubbed(message),
      documentation: definition?.documentation ?? '',
    })),
  );
  return { config, secrets, check: { errors } };
}

export const connectCalls: Handlers<
  | 'connectors'
  | 'connector'
  | 'connectorClasses'
  | 'connectorOffsets'
  | 'checkConnector'
  | 'saveConnector'
  | 'controlConnector'
  | 'setConnectorOffsets'
  | 'deleteConnector'
> = {
  async connectors(session) {
    const ask = await workerOf(session, 'Describe');
    type Expanded = Record<string, { readonly status?: Status; readonly info?: { readonly config: Config } }>;
    // With `expand`, a worker omits the connectors that have no status.
    const names = await ask<string[]>('GET', '/connectors');
    const expanded = new Map(Object.entries(await ask<Expanded>('GET', '/connectors?expand=status&expand=info')));
    const rows = names.toSorted(compareNames).map(async (name) => {
      const { status, info } = expanded.get(name) ?? {};
      const hasTrace = [status?.connector, ...(status?.tasks ?? [])].some((each) => each?.trace !== undefined);
      return rowOf(name, info?.config ?? {}, status, hasTrace && info ? await secretsIn(ask, info.config) : undefined);
    });
    return Promise.all(rows);
  },

  async connector(session, input) {
    const ask = await workerOf(session, 'Describe');
    const secrets = await secretsAt(ask, pathIn(input));
    const status = await ask<Status>('GET', `${pathIn(input)}/status`).catch(unlessMissing);
    return { ...rowOf(input.text('name'), secrets.masked, status, secrets), config: secrets.masked };
  },

  async connectorClasses(session) {
    const ask = await workerOf(session, 'Describe');
    const plugins = await ask<{ readonly class: string }[]>('GET', '/connector-plugins');
    return [...new Set(plugins.map((plugin) => plugin.class))];
  },

  async connectorOffsets(session, input) {
    const ask = await workerOf(session, 'Describe');
    const secrets = await secretsAt(ask, pathIn(input));
    const { offsets } = await scrubbing(
      secrets,
      ask<{ readonly offsets: unknown[] }>('GET', `${pathIn(input)}/offsets`),
    );
    return { count: offsets.length, json: secrets.scrubbed(exactJson(offsets)) };
  },

  checkConnector: async (session, input) => (await validated(await workerOf(session, 'Alter'), input)).check,

  async saveConnector(session, input) {
    const ask = await workerOf(session, 'Alter');
    const path = pathIn(input);
    const { config, secrets, check } = await validated(ask, input);
    if (check.errors.length > 0) return check;
    // Unlike PUT, POST refuses a name that exists.
    const saving = input.isSet('isNew')
      ? ask('POST', '/connectors', { name: input.text('name'), config })
      : ask('PUT', `${path}/config`, config);
    await scrubbing(secrets, saving);
    return check;
  },

  async controlConnector(session, input) {
    const ask = await workerOf(session, 'Alter');
    const action = input.oneOf('action', Object.keys(ACTIONS) as (keyof typeof ACTIONS)[]);
    const task = action === 'restart' ? input.optionalWhole('task', 0, INT32_MAX) : undefined;
    const [method, ending] = task === undefined ? ACTIONS[action] : ['POST', `tasks/${task}/restart`];
    await scrubbing(await secretsAt(ask, pathIn(input)), ask(method, `${pathIn(input)}/${ending}`));
    return null;
  },

  async setConnectorOffsets(session, input) {
    const ask = await workerOf(session, 'Alter');
    const path = `${pathIn(input)}/offsets`;
    const offsets = input.has('json') ? await checking(() => parseExactJson(input.content('json'))) : undefined;
    const secrets = await secretsAt(ask, pathIn(input));
    if (offsets !== undefined) new Secrets({}, []).restoredIn({ 'the offsets': input.content('json') });
    await scrubbing(secrets, offsets === undefined ? ask('DELETE', path) : ask('PATCH', path, { offsets }));
    return null;
  },

  async deleteConnector(session, input) {
    await (
      await workerOf(session, 'Alter')
    )('DELETE', pathIn(input));
    return null;
  },
};
