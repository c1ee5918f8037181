/** The artifacts of `npm run artifacts`, installed outside the checkout as their pages in docs/ describe it. */
import { execFile, spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { homedir } from 'node:os';
import { delimiter, join } from 'node:path';
import { platform, version } from '../../scripts/artifacts/checkout.ts';
import { repository } from './brokers.ts';
import { killAtExit } from './children.ts';
import { cache, nodeLicence } from './toolchain.ts';

/** Ends a step that hangs. Beside other suites on two cores, a step takes four times as long as alone. */
export const LIMIT_MS = 900_000;
const PYTHON_TOOLS = join(repository, 'packages/python/requirements-dev.txt');
const INPUTS = ['dist', 'packages', 'scripts/artifacts', 'package.json', 'package-lock.json'];
const NODE_COMMANDS = ['node', 'nodejs', 'npm', 'npx', 'ottla'];

/** One for each checkout. */
const home = join(cache, `installed-${createHash('sha256').update(repository).digest('hex').slice(0, 8)}`);
const artifacts = join(home, 'artifacts');

export const installed = {
  tarball: join(artifacts, `ottla-${version}.tgz`),
  /** The executable, under the name `ottla`. */
  executable: join(home, 'bin/ottla'),
  wheel: join(artifacts, `ottla-${version}-py3-none-any.whl`),
  /** The commands of a virtual environment with the wheel. */
  pythonBin: join(home, 'python/bin'),
  jar: join(artifacts, `maven/ottla/ottla/${version}/ottla-${version}.jar`),
  switchJar: join(artifacts, `maven/ottla/ottla-switch/${version}/ottla-switch-${version}.jar`),
  platformJar: join(artifacts, `maven/ottla/ottla-${platform}/${version}/ottla-${platform}-${version}.jar`),
  goModule: join(home, 'ottla-go'),
} as const;

/** Runs a command. Resolves to its standard output; rejects with the end of all its output. */
export function run(words: readonly string[], cwd: string, env: NodeJS.ProcessEnv = {}, input = ''): Promise<string> {
  const [command = '', ...args] = words;
  const variables = { ...process.env, NODE_OPTIONS: '', OTTLA_CACHE_DIR: join(home, 'unpacked'), ...env };
  return new Promise((resolve, reject) => {
    const child = execFile(command, args, { cwd, env: variables, timeout: LIMIT_MS }, (error, stdout, stderr) => {
      if (error === null) return resolve(stdout);
      console.log(`${words.join(' ')}\n${stdout}${stderr}`.replaceAll(/^/gm, '   '));
      const output = `${stdout}${stderr}`.slice(-450) || error.message;
      reject(new Error(`${command} ${error.killed === true ? 'does not end' : 'fails'}: ${output}`));
    });
    // A command can end without reading.
    killAtExit(child)
      .stdin?.on('error', () => {})
      .end(input);
  });
}

/** Variables for a machine without Node: the path has these folders and all other programs. */
export const withoutNode = (...folders: readonly string[]): Readonly<Record<string, string>> => ({
  PATH: [...folders, join(home, 'programs')].join(delimiter),
  OTTLA_CACHE_DIR: join(home, 'unpacked'),
  MAVEN_OPTS: '-XX:+UseSerialGC -XX:TieredStopAtLevel=1',
});

function linkPrograms(folder: string): void {
  const programs = new Map<string, string>();
  for (const each of (process.env['PATH'] ?? '').split(delimiter).filter(existsSync).reverse())
    for (const name of readdirSync(each)) programs.set(name, join(each, name));
  mkdirSync(folder);
  for (const [name, path] of programs) if (!NODE_COMMANDS.includes(name)) symlinkSync(path, join(folder, name));
}

function hashOfInputs(): string {
  const hash = createHash('sha256').update(process.version);
  const add = (path: string): void => {
    if (statSync(path).isDirectory()) for (const name of readdirSync(path).sort()) add(join(path, name));
    // Each version of Node that runs the command adds its code cache.
    else if (!path.includes('.cache', repository.length)) hash.update(path).update(readFileSync(path));
  };
  for (const input of INPUTS) add(join(repository, input));
  return hash.digest('hex');
}

async function buildAndInstall(): Promise<void> {
  rmSync(home, { recursive: true, force: true });
  mkdirSync(join(home, 'bin'), { recursive: true });
  linkPrograms(join(home, 'programs'));
  const pip = [join(installed.pythonBin, 'pip'), 'install', '-q', '--no-compile', '--only-binary', ':all:'];
  const tools = run(['python3', '-m', 'venv', 'python'], home).then(() => run([...pip, '-r', PYTHON_TOOLS], home));
  const build = [
    process.execPath,
    'scripts/artifacts/main.ts',
    '--out',
    artifacts,
    '--node-licence',
    await nodeLicence(),
  ];
  await Promise.all([run(build, repository, { MAVEN_OPTS: withoutNode()['MAVEN_OPTS'] }), tools]);
  await run([...pip, installed.wheel], home, withoutNode());
  await run(['tar', '-xzf', join(artifacts, `ottla-go-${version}.tar.gz`)], home);
  symlinkSync(join(artifacts, `ottla-${version}-${platform}`), installed.executable);
}

/** Builds and installs again only after a change. Suites that run at the same time wait for each other. */
export async function install(): Promise<void> {
  mkdirSync(cache, { recursive: true });
  const lock = killAtExit(spawn('flock', [`${home}.lock`, 'sh', '-c', 'echo locked; cat']));
  await Promise.race([once(lock.stdout, 'data'), once(lock, 'exit')]);
  try {
    const [inputs, stamp] = [hashOfInputs(), join(home, 'inputs')];
    if (existsSync(stamp) && readFileSync(stamp, 'utf8') === inputs) return;
    await buildAndInstall();
    writeFileSync(stamp, inputs);
  } finally {
    lock.stdin.end();
  }
}

/** Puts the jars into Maven's local repository. Returns the options with which the examples select them. */
export function installJars(): string[] {
  // Another suite's JVM may be reading a jar that is there already.
  const isChanged = (from: string, to: string): boolean =>
    !existsSync(to) || statSync(from).isDirectory() || !readFileSync(from).equals(readFileSync(to));
  cpSync(join(artifacts, 'maven'), join(homedir(), '.m2/repository'), { recursive: true, filter: isChanged });
  return [`-Dottla.version=${version}`, `-Dottla.artifact=ottla-${platform}`];
}
