/** The image without a container engine: its files in a folder, and its settings from the Dockerfile. */
import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync, chmodSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const repository = fileURLToPath(new URL('../../..', import.meta.url));

export interface Image {
  readonly root: string;
  readonly env: Readonly<Record<string, string>>;
  readonly user: string;
  readonly workdir: string;
  readonly entrypoint: readonly string[];
  readonly command: readonly string[];
  readonly healthCheck: readonly string[];
}

export const output = (program: string, ...args: string[]): string => execFileSync(program, args, { encoding: 'utf8' });

/** Stands in for node:26-alpine with bash: BusyBox, and Node and bash of this machine with their libraries. */
export function makeBase(root: string, busybox: string): void {
  for (const folder of [
    'bin',
    'sbin',
    'usr/bin',
    'usr/sbin',
    'usr/local/bin',
    'etc',
    'dev',
    'proc',
    'tmp',
    'home/node',
  ])
    mkdirSync(join(root, folder), { recursive: true });
  chmodSync(join(root, 'tmp'), 0o1777);
  const programs = { '/bin/busybox': busybox, '/bin/bash': '/bin/bash', '/usr/local/bin/node': process.execPath };
  for (const [path, source] of Object.entries(programs)) {
    cpSync(source, join(root, path), { dereference: true });
    // For a static program, such as that of the package busybox-static, ldd fails and prints no library.
    for (const library of spawnSync('ldd', [source], { encoding: 'utf8' }).stdout.match(/\/\S+/g) ?? [])
      cpSync(library, join(root, library), { dereference: true });
  }
  // Without it, the loader misses libraries outside of its default folders, such as those of a newer GCC.
  if (existsSync('/etc/ld.so.cache')) cpSync('/etc/ld.so.cache', join(root, 'etc/ld.so.cache'));
  for (const path of output(busybox, '--list-full').trim().split('\n'))
    if (!existsSync(join(root, path))) symlinkSync('/bin/busybox', join(root, path));
  writeFileSync(join(root, 'etc/passwd'), 'root:x:0:0::/root:/bin/sh\nnode:x:1000:1000::/home/node:/bin/sh\n');
  writeFileSync(join(root, 'etc/group'), 'root:x:0:\nnode:x:1000:\n');
  writeFileSync(join(root, 'etc/nsswitch.conf'), 'hosts: files\n');
}

/** Does the steps of the Dockerfile's last stage on that base, with the built package of this checkout and this etcd. */
export function makeImage(root: string, etcd: string): Image {
  const lock = JSON.parse(readFileSync(join(repository, 'package-lock.json'), 'utf8')) as {
    packages: Record<string, { dev?: boolean }>;
  };
  const packages = Object.entries(lock.packages).flatMap(([path, { dev }]) =>
    path !== '' && dev !== true && existsSync(join(repository, path)) ? [path] : [],
  );
  mkdirSync(join(root, 'app'));
  const copy = ['-r', '--parents', 'package.json', 'dist', 'docker', ...packages, join(root, 'app')];
  execFileSync('cp', copy, { cwd: repository });
  cpSync(etcd, join(root, 'app/etcd/etcd'), { dereference: true });
  const image = readImage(root);
  execFileSync('/usr/sbin/chroot', [root, '/bin/bash', '/app/docker/install'], { env: image.env });
  return image;
}

export function readImage(root: string): Image {
  const dockerfile = readFileSync(join(repository, 'Dockerfile'), 'utf8');
  const all = (instruction: string): string[] => dockerfile.match(new RegExp(`(?<=^${instruction} ).*`, 'gm')) ?? [];
  const last = (instruction: string): string => all(instruction).at(-1) ?? '';
  const list = (text: string): string[] => JSON.parse(text.slice(text.indexOf('['))) as string[];
  const env = all('ENV')
    .flatMap((line) => line.split(' '))
    .map((pair) => pair.split('=') as [string, string]);
  return {
    root,
    env: { PATH: '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin', ...Object.fromEntries(env) },
    user: last('USER'),
    workdir: last('WORKDIR'),
    entrypoint: list(last('ENTRYPOINT')),
    command: list(last('CMD')),
    healthCheck: list(last('HEALTHCHECK')),
  };
}
