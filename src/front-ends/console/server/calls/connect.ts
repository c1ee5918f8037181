/** Kafka Connect. A worker knows no ACLs, so the rights on the cluster decide: Describe to look, and Alter to change. */
import { clusterRights, compareNames } from '../../../../client/index.ts';
import { exactJson, parseExactJson } from '../../../../schemas/serde/index.ts';
import type { ConnectorCheck, ConnectorRow, ConnectorState } from '../../api.ts';
import type { Handlers } from '../call.ts';
import { validate, type Validation } from '../connect/declared-secrets.ts';
import { Secrets, type Config } from '../connect/secrets.ts';
import { askWorker, pathPart, type Ask } from '../connect/worker.ts';
import type { Input } from '../inputs.ts';
import { checking, Refusal } from '../refusal.ts';
import type { Session } from '../session.ts';

interface Worker {
  readonly ask: Ask;
  /** @param validation that of this config, if the caller has one */
  readonly secretsIn: (config: Config, validation?: Validation) => Promise<Secrets>;
  /** @param path that of a connector */
  readonly secretsAt: (path: string) => Promise<Secrets>;
}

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

const ACTIONS = {
  pause: ['PUT', 'pause'],
  resume: ['PUT', 'resume'],
  stop: ['PUT', 'stop'],
  restart: ['POST', 'restart?includeTasks=true'],
} as const;

async function workerOf(
  { target: { connectUrl }, client, declaredSecrets }: Session,
  right: 'Describe' | 'Alter',
): Promise<Worker> {
  if (connectUrl === undefined)
    throw new Refusal('off', 'start the console with the URL of a worker: `ottla console --connect URL`');
  if (!(await clusterRights(client))(right))
    throw new Refusal('denied', `Kafka Connect needs ${right} on the cluster here`);
  const ask: Ask = (...request) => askWorker(connectUrl, ...request);
  const secretsIn: Worker['secretsIn'] = async (config, validation) =>
    new Secrets(config, await declaredSecrets.namesIn(ask, config, validation));
  return { ask, secretsIn, secretsAt: async (path) => secretsIn(await ask<Config>('GET', `${path}/config`)) };
}

const pathIn = ({ name }: Input<'connector'>): string => `/connectors/${pathPart(name)}`;

/** Without the entries that the user has left alone, because their offsets can have advanced since the page read them. */
function editedOffsets(json: string, shownJson: string): unknown[] {
  const listIn = (text: string): unknown[] => {
    const list = parseExactJson(text);
    if (!Array.isArray(list)) throw new Refusal('invalid', 'the offsets must be a list');
    return list;
  };
  const shown = new Set(listIn(shownJson).map((each) => exactJson(each)));
  const edited = listIn(json).filter((each) => !shown.has(exactJson(each)));
  if (edited.length === 0) throw new Refusal('invalid', 'no offset was changed');
  return edited;
}

const unlessMissing = (error: unknown): undefined => {
  if (error instanceof Refusal && error.kind === 'missing') return undefined;
  throw error;
};

/** Runs a request whose error can quote a secret. */
const scrubbing = <T>({ scrubbed }: Secrets, request: Promise<T>): Promise<T> =>
  request.catch((error: unknown) => {
    throw error instanceof Refusal ? new Refusal(error.kind, scrubbed(error.message)) : error;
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
  { ask, secretsIn, secretsAt }: Worker,
  input: Input<'checkConnector'>,
): Promise<{ config: Config; secrets: Secrets; check: ConnectorCheck }> {
  const { config: edited, shown } = input;
  if (input.isNew ? 'initial_state' in edited : input.initialState !== null)
    throw new Refusal('invalid', 'initial_state works only for a new connector, in JSON beside "config"');
  const before = input.isNew ? new Secrets({}, []) : await secretsAt(pathIn(input));
  const changed = shown === undefined ? [] : before.changedSince(shown);
  if (changed.length > 0)
    throw new Refusal('invalid', `the config has changed meanwhile (${changed.join(', ')}): open this dialog again`);
  const config = { ...before.restoredIn(edited), name: input.name } as Config;
  if (typeof config['connector.class'] !== 'string') throw new Refusal('invalid', 'the config needs connector.class');
  const validation = await scrubbing(before, validate(ask, config));
  const secrets = await secretsIn(config, validation);
  const errors = validation.configs.flatMap(({ definition, value }) =>
    (value?.errors ?? []).map((message) => ({
      config: value?.name ?? '',
      message: secrets.scrubbed(before.scrubbed(message)),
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
    const { ask, secretsIn } = await workerOf(session, 'Describe');
    type Expanded = Record<string, { readonly status?: Status; readonly info?: { readonly config: Config } }>;
    // With `expand`, a worker omits the connectors that have no status.
    const names = await ask<string[]>('GET', '/connectors');
    const expanded = new Map(Object.entries(await ask<Expanded>('GET', '/connectors?expand=status&expand=info')));
    const rows = names.toSorted(compareNames).map(async (name) => {
      const { status, info } = expanded.get(name) ?? {};
      const hasTrace = [status?.connector, ...(status?.tasks ?? [])].some((each) => each?.trace !== undefined);
      return rowOf(name, info?.config ?? {}, status, hasTrace && info ? await secretsIn(info.config) : undefined);
    });
    return Promise.all(rows);
  },

  async connector(session, input) {
    const { ask, secretsAt } = await workerOf(session, 'Describe');
    const secrets = await secretsAt(pathIn(input));
    const status = await ask<Status>('GET', `${pathIn(input)}/status`).catch(unlessMissing);
    return { ...rowOf(input.name, secrets.masked, status, secrets), config: secrets.masked };
  },

  async connectorClasses(session) {
    const { ask } = await workerOf(session, 'Describe');
    const plugins = await ask<{ readonly class: string }[]>('GET', '/connector-plugins');
    return [...new Set(plugins.map((plugin) => plugin.class))];
  },

  async connectorOffsets(session, input) {
    const { ask, secretsAt } = await workerOf(session, 'Describe');
    const secrets = await secretsAt(pathIn(input));
    const { offsets } = await scrubbing(
      secrets,
      ask<{ readonly offsets: unknown[] }>('GET', `${pathIn(input)}/offsets`),
    );
    return { count: offsets.length, json: secrets.scrubbed(exactJson(offsets)) };
  },

  checkConnector: async (session, input) => (await validated(await workerOf(session, 'Alter'), input)).check,

  async saveConnector(session, input) {
    const worker = await workerOf(session, 'Alter');
    const path = pathIn(input);
    const { config, secrets, check } = await validated(worker, input);
    if (check.errors.length > 0) return check;
    const state = input.initialState !== null && { initial_state: input.initialState };
    // Unlike PUT, POST refuses a name that exists.
    const saving = input.isNew
      ? worker.ask('POST', '/connectors', { name: input.name, config, ...state })
      : worker.ask('PUT', `${path}/config`, config);
    await scrubbing(secrets, saving);
    return check;
  },

  async controlConnector(session, input) {
    const { ask, secretsAt } = await workerOf(session, 'Alter');
    const { action } = input;
    const task = action === 'restart' ? input.task : undefined;
    const [method, ending] = task === undefined ? ACTIONS[action] : ['POST', `tasks/${task}/restart`];
    await scrubbing(await secretsAt(pathIn(input)), ask(method, `${pathIn(input)}/${ending}`));
    return null;
  },

  async setConnectorOffsets(session, input) {
    const { ask, secretsAt } = await workerOf(session, 'Alter');
    const path = `${pathIn(input)}/offsets`;
    const { json, shown } = input;
    const offsets = json === null ? undefined : await checking(() => editedOffsets(json, shown));
    const secrets = await secretsAt(pathIn(input));
    if (offsets !== undefined) new Secrets({}, []).restoredIn({ 'the offsets': json });
    await scrubbing(secrets, offsets === undefined ? ask('DELETE', path) : ask('PATCH', path, { offsets }));
    return null;
  },

  async deleteConnector(session, input) {
    const { ask } = await workerOf(session, 'Alter');
    await ask('DELETE', pathIn(input));
    return null;
  },
};
