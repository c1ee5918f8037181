/** `--with-services`: the user's own Compose starts the services that do not need Kafka, and decides what to create and await. */
import { spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import * as v from 'valibot';
import { refuse } from '../image/index.ts';

export interface OtherServices {
  readonly project: string;
  readonly files: readonly string[];
  /** Each comes after those that it depends on. */
  readonly names: readonly string[];
  /** Those whose success only a service that is not started waits for, such as the migration of an application. */
  readonly completing: readonly string[];
}

export interface ServiceOptions {
  readonly builds: boolean;
  /** Whether the containers, networks and volumes that this start adds are removed at the end, instead of stopped. */
  readonly removes: boolean;
  /** Gets the function that ends what this start has begun. */
  readonly atEnd: (takeDown: () => void) => void;
}

const FLAG = '--with-services';
/** In a group of its own, a process gets no Ctrl-C from the terminal. */
const OWN_GROUP = { detached: process.platform !== 'win32' };
const CONTAINERS = v.array(
  v.object({ Service: v.string(), State: v.string(), ExitCode: v.number(), Labels: v.optional(v.string(), '') }),
);
/** The label of a container of `docker compose run`, which is listed under its service. */
const ONE_OFF = /(^|,)com\.docker\.compose\.oneoff=True(,|$)/;

/** Returns the lines of its output. Throws UnusableConfigError. */
function outputOf([program = '', ...args]: readonly string[]): string[] {
  const { error, status, stdout, stderr } = spawnSync(program, args, { ...OWN_GROUP, encoding: 'utf8' });
  if (status !== 0) refuse(FLAG, `needs Docker and Compose, but ${program} failed: ${error?.message ?? stderr.trim()}`);
  return stdout.split(/\r?\n/).filter((line) => line !== '');
}

/** Compose before 2.21 prints one list, and later releases a line for each container. Throws UnusableConfigError. */
function containersOf(compose: readonly string[]): v.InferOutput<typeof CONTAINERS> {
  const lines = outputOf([...compose, 'ps', '--all', '--format', 'json']);
  const text = lines[0]?.startsWith('[') === true ? lines.join('') : `[${lines.join()}]`;
  const result = v.safeParse(v.pipe(v.string(), v.parseJson(), CONTAINERS), text);
  return result.success
    ? result.output.filter(({ Labels }) => !ONE_OFF.test(Labels))
    : refuse(FLAG, 'needs Docker Compose 2 or newer, which lists containers as JSON');
}

/** Resolves when each service is healthy, runs without a health check, or has completed. Rejects with UnusableConfigError. */
export async function startServices(
  services: OtherServices,
  { builds, removes, atEnd }: ServiceOptions,
): Promise<void> {
  const { project, files, names, completing } = services;
  const program = spawnSync('docker', ['compose', 'version']).status === 0 ? ['docker', 'compose'] : ['docker-compose'];
  const compose = [...program, ...files.flatMap((file) => ['--file', file]), '--project-name', project];
  const before = containersOf(compose);
  const started = names.filter((name) => !before.some(({ Service, State }) => Service === name && State === 'running'));
  const added = removes ? names.filter((name) => !before.some(({ Service }) => Service === name)) : [];
  const listOf = (kind: string): string[] =>
    outputOf(['docker', kind, 'ls', '--quiet', '--filter', `label=com.docker.compose.project=${project}`]);
  // A container that stays may have joined a new network.
  const kinds = !removes ? [] : added.length === names.length ? ['network', 'volume'] : ['volume'];
  const existing = kinds.flatMap(listOf);
  let child: ChildProcess | undefined;
  atEnd(() => {
    if (child?.pid !== undefined && child.exitCode === null && child.signalCode === null)
      process.kill(OWN_GROUP.detached ? -child.pid : child.pid, 'SIGKILL');
    const apply = (command: readonly string[], targets: () => readonly string[]): void => {
      try {
        const all = targets();
        if (all.length > 0) outputOf([...command, ...all]);
      } catch (error) {
        process.stderr.write(`ottla: not everything was taken down: ${(error as Error).message}\n`);
      }
    };
    apply([...compose, 'stop'], () => started);
    apply([...compose, 'rm', '--force', '--stop', '--volumes'], () => added);
    for (const kind of kinds)
      apply(['docker', kind, 'rm'], () => listOf(kind).filter((name) => !existing.includes(name)));
  });

  async function up(...args: string[]): Promise<boolean> {
    const [command = '', ...rest] = [...compose, 'up', ...args];
    const env = { ...process.env, COMPOSE_REMOVE_ORPHANS: 'false' };
    child = spawn(command, rest, { ...OWN_GROUP, env, stdio: ['ignore', process.stderr, process.stderr] });
    return (await once(child, 'exit'))[0] === 0;
  }

  const ofBuild = builds ? ['--build'] : [];
  let awaited = names.filter((name) => !completing.includes(name));
  const fail = (): never => refuse(FLAG, `failed, because Compose could not start ${awaited.join(', ')}`);
  // Only after a start that has succeeded does an exit code tell of this run, and not of an earlier one.
  if (awaited.length > 0 && !(await up('--detach', ...ofBuild, ...awaited))) fail();
  // `--wait` fails for a service that has done its work and has ended with code 0, and would start it again.
  const hasPassedOver = (): boolean => {
    const ended = containersOf(compose).filter(({ Service, State }) => awaited.includes(Service) && State === 'exited');
    if (ended.some(({ ExitCode }) => ExitCode !== 0)) fail();
    awaited = awaited.filter((name) => !ended.some(({ Service }) => Service === name));
    return ended.length > 0;
  };
  hasPassedOver();
  while (awaited.length > 0 && !(await up('--wait', '--no-deps', ...awaited))) if (!hasPassedOver()) fail();
  for (const name of completing)
    if (!(await up('--no-deps', '--exit-code-from', name, ...ofBuild, name)))
      refuse(FLAG, `failed, because ${name} did not succeed`);
}
