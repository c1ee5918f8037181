import { Command, Option } from 'commander';
import { isoTime, systemClock } from '../../base/index.ts';
import { durationText } from '../../admin/index.ts';
import {
  allProjects,
  healthOf,
  projectClients,
  projectVariable,
  type Project,
  type ProjectRecord,
  type ProjectService,
} from '../../project/index.ts';
import { NOT_RUNNING, onProject, say } from './action.ts';
import { shellExports } from '../../client-settings/index.ts';

interface StatusOptions {
  readonly json?: boolean;
  readonly env?: boolean;
  readonly all?: boolean;
  readonly user?: string;
}

export const statusCommand = (): Command =>
  onProject(new Command('status'), status)
    .description("show the project's broker; the exit code is 0 only if it works (docs/starting/project.md)")
    .option('--json', 'print JSON')
    .addOption(
      new Option('--env', 'print the variables of `ottla run`, for eval or a .env file').conflicts(['json', 'all']),
    )
    .option(
      '--user <name>',
      'with --env: print the credentials of this user; a user without a password gets a generated password',
    )
    .option('--all', 'show the brokers of all your projects');

async function status(project: Project | undefined, { json, env, all, user }: StatusOptions): Promise<number> {
  if (user !== undefined && env !== true) throw new Error('--user needs --env');
  const projects = all === true ? allProjects(process.env) : project === undefined ? [] : [project];
  const records = (await Promise.all(projects.map((each) => each.running()))).filter((each) => each !== undefined);
  const found = await Promise.all(records.map(statusOf));
  const isFine = found.length > 0 && found.every(({ state }) => state === 'running');
  const text = found.map(textOf).join('\n\n') || (all === true ? 'Ottla is not running for any project.' : NOT_RUNNING);
  const { service, folder = '' } = records[0] ?? {};
  if (json === true) say(JSON.stringify(all === true ? found : (found[0] ?? { state: 'not running' })));
  else if (env !== true) say(text);
  else if (isFine && service !== undefined) say(...(await exportsOf(service, folder, user)));
  else process.stderr.write(`${text}\n`);
  return isFine ? 0 : 1;
}

async function exportsOf(service: ProjectService, folder: string, user: string | undefined): Promise<string[]> {
  const settings = projectClients(service);
  const signIn =
    user === undefined ? settings.signIn : await (await import('./service-user.ts')).prepareUser(service, user);
  return shellExports(
    service.isOnlyForContainers === true ? undefined : { ...settings, signIn },
    projectVariable({ folder, service }),
    process.env,
    service.containerVariables,
  );
}

/** The result has no secret. */
async function statusOf({ folder, pid, startedMs, isDetached, isReady, dataFolders, ...record }: ProjectRecord) {
  const service = isReady ? record.service : undefined;
  const { bootstrapServers, registryUrl, proxyUrl, consoleUrl, controlUrl, secureFolder } = service ?? {};
  const health = service && (await healthOf(service, dataFolders));
  const { silentBrokers = [], silentServices = [], missingFiles = [], fullFolders = [] } = health ?? {};
  const ofFiles = missingFiles.length + fullFolders.length > 0 ? 'not working' : 'running';
  return {
    state: !isReady ? 'starting' : silentBrokers.length + silentServices.length > 0 ? 'not answering' : ofFiles,
    project: folder,
    pid,
    isDetached,
    startedAt: isoTime(startedMs),
    uptimeMs: Math.max(0, Math.round(systemClock.now() - startedMs)),
    bootstrapServers,
    registryUrl,
    proxyUrl,
    consoleUrl,
    controlUrl,
    secureFolder,
    silentBrokers,
    silentServices,
    missingFiles,
    fullFolders,
    dockerHost: service?.containerVariables?.['DOCKER_HOST'],
    dataFolders: isReady ? dataFolders : undefined,
  };
}

function textOf(status: Awaited<ReturnType<typeof statusOf>>): string {
  const { state, project, pid, isDetached, uptimeMs, dataFolders } = status;
  const rows = {
    Brokers: status.bootstrapServers,
    'No answer from': [...status.silentBrokers, ...status.silentServices].join(),
    Deleted: status.missingFiles.join(', '),
    'Full disk': status.fullFolders.join(', '),
    'Schema registry': status.registryUrl,
    'HTTP proxy': status.proxyUrl,
    Console: status.consoleUrl,
    'Control API': status.controlUrl,
    'Docker API': status.dockerHost,
    'Client settings': status.secureFolder,
    Data: dataFolders && (dataFolders.join(', ') || 'in memory'),
    Uptime: durationText(uptimeMs),
    Process: `${pid}${isDetached ? '' : ', in the foreground'}`,
  };
  const lines = Object.entries(rows).flatMap(([name, value]) => (value ? `${name.padEnd(17)}${value}` : []));
  return [`Ottla is ${state} for ${project}`, ...lines].join('\n');
}
