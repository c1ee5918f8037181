/** The command `docker`, and a compose project in a temporary folder. */
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { promisify } from 'node:util';
import { until } from '../../../test/support/until.ts';
import { repository } from '../../support/brokers.ts';

/** Some modules of Testcontainers compare the tag with Confluent's versions. */
export const IMAGE = 'ottla-compat:8.0.0';
export const OTTLA = join(repository, 'dist/cli/main.js');

export type Checks = Record<string, (project: Project) => Promise<void>>;

export async function output(program: string, args: readonly string[], env: NodeJS.ProcessEnv = {}): Promise<string> {
  const options = { env: { ...process.env, ...env }, maxBuffer: 64 * 2 ** 20 };
  return (await promisify(execFile)(program, args, options)).stdout.trim();
}

export const docker = (...args: string[]): Promise<string> => output('docker', args);

export const healthy = (container: string): Promise<unknown> =>
  until(
    async () => (await docker('inspect', '--format', '{{.State.Health.Status}}', container)) === 'healthy',
    `${container} is healthy`,
  );

export class Project {
  readonly folder = mkdtempSync(join(tmpdir(), 'ottla-docker-'));
  readonly name = basename(this.folder).toLowerCase();
  /** Everything with this label is removed at the end. */
  readonly label = `com.docker.compose.project=${this.name}`;
  readonly #files: string[] = [];

  /** Adds a compose file, and returns its path. */
  add(text: string): string {
    const path = join(this.folder, `compose-${this.#files.length}.yaml`);
    writeFileSync(path, text);
    this.#files.push(path);
    return path;
  }

  compose(...args: string[]): Promise<string> {
    return docker('compose', ...this.#files.flatMap((path) => ['--file', path]), ...args);
  }

  /** Resolves to the output of a shell command in the container of a service. */
  sh(service: string, command: string): Promise<string> {
    return this.compose('exec', '-T', service, 'sh', '-ec', command);
  }

  async list(kind: 'container' | 'network' | 'volume'): Promise<string[]> {
    const all = kind === 'container' ? ['--all'] : [];
    return (await docker(kind, 'ls', '--quiet', ...all, '--filter', `label=${this.label}`)).split('\n').filter(Boolean);
  }

  async printLogs(): Promise<void> {
    for (const id of await this.list('container'))
      console.log(await output('sh', ['-c', `docker logs --tail 15 ${id} 2>&1`]));
  }

  async close(): Promise<void> {
    for (const id of await this.list('container')) await docker('rm', '--force', '--volumes', id);
    for (const kind of ['network', 'volume'] as const)
      for (const id of await this.list(kind)) await docker(kind, 'rm', id);
    rmSync(this.folder, { recursive: true });
  }
}
