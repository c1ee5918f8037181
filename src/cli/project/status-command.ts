import { Command, Option } from 'commander';
import {
  diskFileSystem,
  isoTime,
  Project,
  shellWord,
  systemClock,
  systemRandom,
  type ProjectRecord,
  type ProjectService,
} from '../../base/index.ts';
import { formatAddress } from '../../adapters/http/index.ts';
import { NodeClient, type NodeUnavailableError } from '../../adapters/network/index.ts';
import { connectOf, durationText } from '../../client/index.ts';
import { clientVariables } from '../../launch/index.ts';
import { ApiVersions } from '../../wire/messages/index.ts';
import { NOT_RUNNING, onProject, say } from './action.ts';

const ANSWER_MS = 5_000;

interface StatusOptions {
  readonly json?: boolean;
  readonly env?: boolean;
  readonly all?: boolean;
}

export const statusCommand = (): Command =>
  new Command('status')
    .description("show the project's broker; the exit code is 0 only if it answers (docs/starting/local-cluster.md)")
    .option('--json', 'print JSON')
    .addOption(
      new Option('--env', 'print the variables of `ottla run`, for eval or a .env file').conflicts(['json', 'all']),
    )
    .option('--all', 'show the brokers of all your projects')
    .action(onProject(status));

async function status(project: Project | undefined, { json, env, all }: StatusOptions): Promise<number> {
  const projects = all === true ? Project.all(process.env) : project === undefined ? [] : [project];
  const records = (await Promise.all(projects.map((each) => each.running()))).filter((each) => each !== undefined);
  const found = await Promise.all(records.map(statusOf));
  const isFine = found.length > 0 && found.every(({ state }) => state === 'running');
  const text = found.map(textOf).join('\n\n') || (all === true ? 'Ottla is not running for any project.' : NOT_RUNNING);
  const service = records[0]?.service;
  if (json === true) say(JSON.stringify(all === true ? found : (found[0] ?? { state: 'not running' })));
  else if (env !== true) say(text);
  else if (isFine && service !== undefined) say(...exportsOf(service));
  else process.stderr.write(`${text}\n`);
  return isFine ? 0 : 1;
}

/** The readers of .env files do not join quoted parts, as the shell's form of an apostrophe needs. */
const quoted = (value: string): string =>
  /^[^"$`\\!]*$/.test(value) && value.includes("'") ? `"${value}"` : shellWord(value);

/** Shells and the readers of .env files understand this form. */
const exportsOf = (service: ProjectService): string[] =>
  Object.entries(clientVariables({}, service)).flatMap(([name, value]) =>
    value === undefined ? [] : `export ${name}=${quoted(value)}`,
  );

/** Has no secret. */
async function statusOf({ folder, pid, startedMs, isDetached, isReady, dataFolders, ...record }: ProjectRecord) {
  const service = isReady ? record.service : undefined;
  const { bootstrapServers, registryUrl, proxyUrl, consoleUrl, controlUrl, secureFolder, brokers = [] } = service ?? {};
  const answers = await Promise.all(brokers.map(isAnswering));
  const silentBrokers = brokers.filter((_, at) => !answers[at]).map(formatAddress);
  return {
    state: !isReady ? 'starting' : silentBrokers.length > 0 ? 'not answering' : 'running',
    project: folder,
    pid,
    isDetached,
    startedAt: isoTime(startedMs),
    uptimeMs: Math.max(0, Math.round(systemClock.now() - startedMs)),
    ...{ bootstrapServers, silentBrokers, registryUrl, proxyUrl, consoleUrl, controlUrl, secureFolder },
    dataFolders: isReady ? dataFolders : undefined,
  };
}

function textOf(status: Awaited<ReturnType<typeof statusOf>>): string {
  const { state, project, pid, isDetached, uptimeMs, dataFolders } = status;
  const rows = {
    Brokers: status.bootstrapServers,
    'No answer from': status.silentBrokers.join(),
    'Schema registry': status.registryUrl,
    'HTTP proxy': status.proxyUrl,
    Console: status.consoleUrl,
    'Control API': status.controlUrl,
    'Client settings': status.secureFolder,
    Data: dataFolders && (dataFolders.join(', ') || 'in memory'),
    Uptime: durationText(uptimeMs),
    Process: `${pid}${isDetached ? '' : ', in the foreground'}`,
  };
  const lines = Object.entries(rows).flatMap(([name, value]) => (value ? `${name.padEnd(17)}${value}` : []));
  return [`Ottla is ${state} for ${project}`, ...lines].join('\n');
}

/** ApiVersions needs no password. */
async function isAnswering({ hasTls, ...address }: ProjectService['brokers'][number]): Promise<boolean> {
  const tls = Object.entries({ 'security.protocol': 'SSL', 'enable.ssl.certificate.verification': 'false' });
  const environment = { fs: diskFileSystem, clock: systemClock, random: systemRandom, environment: {} };
  const connect = await connectOf(new Map(hasTls ? tls : []), environment);
  const node = new NodeClient({ ...address, role: 'client', clientId: 'ottla-status', connect, clock: systemClock });
  try {
    await node.versionOf(ApiVersions, { timeoutMs: ANSWER_MS });
    return true;
  } catch (error) {
    // To demand a certificate of the client is an answer too.
    return (
      hasTls && ((error as NodeUnavailableError).reason === 'closed' || /certificate/.test((error as Error).message))
    );
  } finally {
    node.close();
  }
}
