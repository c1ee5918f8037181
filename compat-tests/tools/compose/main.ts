import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, posix } from 'node:path';
import { parseArgs } from 'node:util';
import { SeededRandom } from '../../../src/base/index.ts';
import { readProject } from '../../../src/containers/compose/file/compose-file.ts';
import type { Mount } from '../../../src/containers/container/index.ts';
import type { Service } from '../../../src/containers/compose/file/service.ts';
import { Tally } from '../../support/tally.ts';
import { dockerCompose } from '../../support/toolchain.ts';
import { generate } from './generate.ts';
import { checkServices } from './services.ts';

type Sources = Record<string, { file?: string; content?: string }>;
type Mounted = { type?: string; source?: string; target?: string }[];

/** The output of `docker compose config`. */
interface Config {
  name: string;
  configs?: Sources;
  secrets?: Sources;
  services: Record<
    string,
    {
      image: string;
      hostname?: string;
      working_dir?: string;
      environment?: Record<string, string | null>;
      ports?: { target: number; published?: string; host_ip?: string; protocol: string }[];
      volumes?: Mounted;
      configs?: Mounted;
      secrets?: Mounted;
      networks?: Record<string, { aliases?: string[] } | null>;
      entrypoint?: string[] | null;
      command?: string[] | null;
      healthcheck?: { test?: string[] };
      post_start?: { command: string[] }[];
      profiles?: string[];
      deploy?: { replicas?: number };
      depends_on?: Record<string, { condition: string }>;
    }
  >;
}

const asSet = (all: readonly unknown[]): string[] => [...new Set(all.map((each) => JSON.stringify(each)))].sort();

const ofOttla = (service: Service): object => ({
  image: service.image,
  hostname: service.hostname,
  workingFolder: service.workingFolder,
  environment: { ...service.environment },
  ports: asSet(service.ports.map(({ target, port, host }) => [target, port, host])),
  mounts: Object.fromEntries(service.mounts),
  aliases: asSet(service.aliases),
  program: service.program,
  healthCheck: service.healthCheck,
  hooks: service.hooks,
  profiles: asSet(service.profiles),
  replicas: service.replicas,
  dependencies: [...service.dependencies].map(([name, condition = 'service_started']) => [name, condition]),
  problems: service.problems,
});

function ofCompose(name: string, config: Config): object {
  const service = config.services[name] ?? assert.fail(`Compose has no service ${name}`);
  const sourced = (kind: 'configs' | 'secrets', base: string): [string, Mount][] =>
    (service[kind] ?? []).map(({ source = '', target = source }) => {
      const { file, content = '' } = config[kind]?.[source] ?? {};
      return [posix.resolve(base, target), file === undefined ? { content } : { path: file }];
    });
  const volumes = (service.volumes ?? [])
    .filter(({ type }) => type !== 'tmpfs')
    .map(({ type, source = '', target = '' }): [string, Mount] => [
      posix.resolve(target),
      type === 'bind' ? { path: source } : { volume: source },
    ]);
  const [kind = 'NONE', ...test] = service.healthcheck?.test ?? [];
  return {
    image: service.image,
    hostname: service.hostname,
    workingFolder: service.working_dir,
    environment: Object.fromEntries(Object.entries(service.environment ?? {}).filter(([, value]) => value !== null)),
    ports: asSet(
      (service.ports ?? [])
        .filter(({ protocol }) => protocol === 'tcp')
        .map((each) => [each.target, Number(each.published ?? 0), each.host_ip]),
    ),
    mounts: Object.fromEntries([...volumes, ...sourced('secrets', '/run/secrets'), ...sourced('configs', '/')]),
    aliases: asSet([name, ...Object.values(service.networks ?? {}).flatMap((each) => each?.aliases ?? [])]),
    program: [...(service.entrypoint ?? []), ...(service.command ?? [])],
    healthCheck: kind === 'NONE' ? undefined : kind === 'CMD' ? test : ['/bin/sh', '-c', ...test],
    hooks: service.post_start?.map(({ command }) => command) ?? [],
    profiles: asSet(service.profiles ?? []),
    replicas: service.deploy?.replicas?.toString(),
    dependencies: Object.entries(service.depends_on ?? {}).map(([other, { condition }]) => [other, condition]),
    problems: [],
  };
}

const { values } = parseArgs({ options: { seeds: { type: 'string', default: '1-60' }, keep: { type: 'boolean' } } });
const [first = 1, last = first] = values.seeds.split('-').map(Number);
const program = await dockerCompose();
const root = mkdtempSync(join(tmpdir(), 'ottla-compose-'));
const tally = new Tally('compose');
let refused = 0;
let differences = 0;
for (let seed = first; seed <= last; seed++) {
  const { texts, files, environment } = generate(new SeededRandom(seed));
  const folder = join(root, `Seed.${seed}`);
  for (const [path, text] of Object.entries(texts)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
  const paths = files.map((file) => join(folder, file));
  const args = [...paths.flatMap((path) => ['--file', path]), '--profile', '*', 'config', '--format', 'json'];
  const { status, stdout } = spawnSync(program, args, { env: { ...environment, HOME: root }, encoding: 'utf8' });
  if (status !== 0) {
    refused++;
    continue;
  }
  // The output is a compose file again, in which a dollar sign is doubled.
  const config = JSON.parse(stdout.replaceAll('$$', '$')) as Config;
  try {
    const { name, services } = readProject(paths, environment);
    assert.deepEqual(
      [name, asSet(services.map((each) => each.name))],
      [config.name, asSet(Object.keys(config.services))],
    );
    for (const service of services) {
      const expected = new Map(Object.entries(ofCompose(service.name, config)));
      for (const [key, value] of Object.entries(ofOttla(service)))
        assert.deepEqual(
          { [`${service.name}.${key}`]: value as unknown },
          { [`${service.name}.${key}`]: expected.get(key) as unknown },
        );
    }
  } catch (error) {
    differences++;
    tally.fail(`seed ${seed}`, error);
  }
}
const count = last - first + 1;
if (refused > count / 4) tally.fail('most generated projects are valid', `Compose refuses ${refused} of ${count}`);
else if (differences === 0) tally.ok(`${count - refused} generated projects mean the same to Ottla and to Compose`);
await checkServices(tally, program, root);
if (values.keep === true) console.log(`the files are in ${root}`);
else rmSync(root, { recursive: true });
tally.close();
