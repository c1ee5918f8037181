/** `--with-services`: the user's own Compose starts the services that do not need Kafka. */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { holdProcess, sleep, systemClock } from '../../base/index.ts';
import { refuse } from '../container/variables.ts';

export interface OtherServices {
  readonly project: string;
  readonly files: readonly string[];
  readonly names: readonly string[];
  /** Those that another service expects to complete, such as a migration. */
  readonly completing: readonly string[];
}

const FLAG = '--with-services';
const POLL_MS = 250;
/** In a group of its own, a process gets no Ctrl-C from the terminal. */
const OWN_GROUP = { detached: process.platform !== 'win32' };

/** Returns the lines of its output. Throws UnusableConfigError. */
function docker(...args: string[]): string[] {
  const { error, status, stdout, stderr } = spawnSync('docker', args, { ...OWN_GROUP, encoding: 'utf8' });
  if (status !== 0) refuse(FLAG, `needs Docker, but \`docker ${args[0]}\` failed: ${error?.message ?? stderr.trim()}`);
  return stdout.split(/\r?\n/).filter((line) => line !== '');
}

interface Container {
  readonly id: string;
  readonly service: string;
  readonly state: string;
  /** Such as `Up 2 seconds (healthy)` or `Exited (1) 2 seconds ago`. */
  readonly status: string;
}

const filterOf = ({ project }: OtherServices): string[] => ['--filter', `label=com.docker.compose.project=${project}`];

function containersOf(services: OtherServices): Container[] {
  const format = '{{.ID}}\t{{.Label "com.docker.compose.service"}}\t{{.State}}\t{{.Status}}';
  return docker(
    'ps',
    '--all',
    ...filterOf(services),
    '--filter',
    'label=com.docker.compose.oneoff=False',
    '--format',
    format,
  )
    .map((line) => line.split('\t'))
    .map(([id = '', service = '', state = '', status = '']) => ({ id, service, state, status }))
    .filter(({ service }) => services.names.includes(service));
}

/**
 * Resolves when each service is healthy, runs without a health check, or has completed. Rejects with UnusableConfigError.
 * @param removesVolumes whether the named volumes that this start creates are removed at the end
 * @param atEnd gets the function that takes down what this start has added
 */
export async function startServices(
  services: OtherServices,
  removesVolumes: boolean,
  atEnd: (takeDown: () => void) => void,
): Promise<void> {
  const before = new Map(containersOf(services).map(({ id, state }) => [id, state]));
  const kinds = ['network', ...(removesVolumes ? ['volume'] : [])];
  const existing = new Set(kinds.flatMap((kind) => docker(kind, 'ls', '--quiet')));
  const hasPlugin = spawnSync('docker', ['compose', 'version']).status === 0;
  const files = services.files.flatMap((file) => ['--file', file]);
  // The file may have changed since an existing container was created, but that container is not ours to replace.
  const args = [...files, '--project-name', services.project, 'up', '--detach', '--no-recreate', ...services.names];
  const up = spawn(hasPlugin ? 'docker' : 'docker-compose', hasPlugin ? ['compose', ...args] : args, {
    ...OWN_GROUP,
    env: { ...process.env, COMPOSE_REMOVE_ORPHANS: 'false' },
    stdio: ['ignore', process.stderr, process.stderr],
  });
  atEnd(() => {
    if (up.pid !== undefined && up.exitCode === null && up.signalCode === null)
      process.kill(OWN_GROUP.detached ? -up.pid : up.pid, 'SIGKILL');
    const steps = [
      () => stopAndRemove(services, before),
      // The engine may have completed a request of the killed Compose meanwhile.
      () => stopAndRemove(services, before),
      ...kinds.map((kind) => () => {
        const added = docker(kind, 'ls', '--quiet', ...filterOf(services)).filter((name) => !existing.has(name));
        if (added.length > 0) docker(kind, 'rm', ...added);
      }),
    ];
    for (const step of steps)
      try {
        step();
      } catch (error) {
        process.stderr.write(`ottla: not everything was taken down: ${(error as Error).message}\n`);
      }
  });
  const [code] = (await once(up, 'exit').catch(() => refuse(FLAG, 'needs Docker Compose, which is not installed'))) as [
    number | null,
  ];
  if (code !== 0) refuse(FLAG, `failed, because Compose could not start ${services.names.join(', ')}`);
  while (!containersOf(services).every((each) => isReady(each, services)))
    await holdProcess(sleep(systemClock, POLL_MS));
}

function stopAndRemove(services: OtherServices, before: ReadonlyMap<string, string>): void {
  const started = containersOf(services).filter(
    ({ id }) => !['running', 'restarting', 'paused'].includes(before.get(id) ?? ''),
  );
  const added = started.filter(({ id }) => !before.has(id));
  if (started.length > 0) docker('stop', ...started.map(({ id }) => id));
  // This removes only the volumes without a name.
  if (added.length > 0) docker('rm', '--force', '--volumes', ...added.map(({ id }) => id));
}

/** Unlike `docker compose up --wait`, this accepts a service that has ended with code 0. Throws UnusableConfigError. */
function isReady({ id, service, state, status }: Container, { completing }: OtherServices): boolean {
  if (status.startsWith('Exited (0)')) return true;
  if (state === 'running' && !status.includes('(unhealthy)'))
    return !status.includes('health: starting') && !completing.includes(service);
  spawnSync('docker', ['logs', '--tail', '20', id], { stdio: ['ignore', process.stderr, process.stderr] });
  return refuse(FLAG, `failed, because ${service} is not healthy: ${status}. The end of its log is above`);
}
