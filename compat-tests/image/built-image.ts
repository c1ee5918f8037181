/** The Dockerfile under buildah, and its result under runc. No registry is needed: the base is made of this machine's programs. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, mkdirSync, readFileSync, realpathSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { until } from '../../test/kit/until.ts';
import { repository } from '../brokers.ts';
import { downloadVariables } from '../extra-certificates.ts';
import { busybox, containerTools, etcdOfImage, nodeBinary } from '../toolchain.ts';
import type { Checks } from './compose-checks.ts';
import { makeBase, output } from './image.ts';

interface Settings {
  readonly User: string;
  readonly Env: readonly string[];
  readonly WorkingDir: string;
  readonly Entrypoint: readonly string[];
  readonly Cmd: readonly string[];
  readonly Healthcheck: { readonly Test: readonly string[] };
}

/** Writes the files of the image to `root`, and its settings beside them. The Go stage runs outside of buildah, because that is cached. */
export async function buildImage(root: string): Promise<void> {
  await containerTools();
  const base = `${root}-base`;
  makeBase(base, await busybox(), await nodeBinary('24'));
  const npm = dirname(dirname(realpathSync(output('which', 'npm').trim())));
  cpSync(npm, join(base, 'usr/local/lib/npm'), { recursive: true });
  symlinkSync('../lib/npm/bin/npm-cli.js', join(base, 'usr/local/bin/npm'));
  // The base has bash already.
  writeFileSync(join(base, 'sbin/apk'), '#!/bin/sh\n[ "$*" = "add --no-cache bash" ]\n', { mode: 0o755 });
  writeFileSync(join(base, 'etc/nsswitch.conf'), 'hosts: files dns\n');
  const certificates = downloadVariables()['NODE_EXTRA_CA_CERTS'];
  if (certificates !== undefined) cpSync(certificates, join(base, 'etc/extra.pem'), { dereference: true });
  mkdirSync(join(base, 'root'));
  const trust = certificates === undefined ? '' : 'cafile=/etc/extra.pem\n';
  writeFileSync(join(base, 'root/.npmrc'), `registry=${output('npm', 'config', 'get', 'registry')}${trust}`);
  cpSync(dirname(await etcdOfImage()), `${root}-etcd/out`, { recursive: true });

  const storage = ['--root', `${root}-storage`, '--runroot', `${root}-run`, '--storage-driver', 'vfs'];
  const buildah = (...words: string[]): string => output('buildah', ...storage, ...words).trim();
  const empty = buildah('from', 'scratch');
  buildah('add', '--quiet', empty, base, '/');
  buildah('config', '--env', 'PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin', empty);
  buildah('commit', '--quiet', '--format', 'docker', empty, 'docker.io/library/node:24-alpine');
  const flags = ['--isolation', 'chroot', '--format', 'docker', '--pull-never', '--build-context', `etcd=${root}-etcd`];
  buildah('build', ...flags, '--tag', 'ottla', repository);
  output('cp', '-a', buildah('mount', buildah('from', '--pull-never', 'ottla')), root);
  const { Docker } = JSON.parse(buildah('inspect', '--type', 'image', 'ottla')) as { Docker: { config: Settings } };
  writeFileSync(`${root}.json`, JSON.stringify(Docker.config));
}

export const runcChecks = (root: string): Checks => ({
  async 'the built image has the dependencies, and no development package'() {
    const { packages } = JSON.parse(readFileSync(join(repository, 'package-lock.json'), 'utf8')) as {
      packages: Record<string, { dev?: boolean }>;
    };
    const present = Object.entries(packages).filter(([path]) => existsSync(join(root, 'app', path)));
    assert.ok(present.some(([path]) => path === 'node_modules/re2js'));
    assert.deepEqual(
      present.filter(([, { dev }]) => dev === true).map(([path]) => path),
      [],
    );
  },

  async 'under runc, with a read-only root, the built image becomes healthy, keeps records and stops on SIGTERM'({
    folder,
  }) {
    const settings = JSON.parse(readFileSync(`${root}.json`, 'utf8')) as Settings;
    const runc = ['--root', join(folder, 'runc')];
    output('runc', 'spec', '--bundle', folder);
    const spec = JSON.parse(readFileSync(join(folder, 'config.json'), 'utf8')) as { process: object; mounts: object[] };
    output('cp', '-a', join(root, 'data'), folder);
    spec.mounts.push({ destination: '/data', source: join(folder, 'data'), options: ['bind'] });
    Object.assign(spec.process, {
      ...{ terminal: false, user: { uid: Number(settings.User), gid: 1000 }, cwd: settings.WorkingDir },
      ...{ env: settings.Env, args: [...settings.Entrypoint, ...settings.Cmd], capabilities: {} },
    });
    writeFileSync(join(folder, 'hosts'), '127.0.0.1 localhost\n');
    spec.mounts.push({ destination: '/etc/hosts', source: join(folder, 'hosts'), options: ['bind'] });
    writeFileSync(join(folder, 'config.json'), JSON.stringify({ ...spec, root: { path: root, readonly: true } }));

    const run = async (command: string): Promise<string> => {
      const container = spawn('runc', [...runc, 'run', '--bundle', folder, 'ottla'], {
        stdio: ['ignore', 'pipe', 'inherit'],
      });
      const ended = once(container, 'close');
      await until(() => container.stdout.read() !== null || container.exitCode !== null, 'the container logs');
      container.stdout.resume();
      try {
        output('runc', ...runc, 'exec', 'ottla', ...settings.Healthcheck.Test.slice(1));
        return output('runc', ...runc, 'exec', 'ottla', 'sh', '-ec', command);
      } finally {
        output('runc', ...runc, 'kill', 'ottla', 'TERM');
        assert.deepEqual(await ended, [0, null]);
      }
    };
    await run('ottla topics create orders; echo first | ottla produce orders');
    assert.match(await run('ottla consume orders'), /first/);
  },
});
