/** Runs each example of docs/examples in a separate folder, with the installed artifacts. */
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { parseArgs } from 'node:util';
import { repository } from '../../support/brokers.ts';
import { downloadVariables } from '../../support/extra-certificates.ts';
import { install, installed, installJars, LIMIT_MS, run, withoutNode } from '../../support/installed.ts';
import { Tally } from '../../support/tally.ts';
import { cache, gradle } from '../../support/toolchain.ts';

const { values: options } = parseArgs({
  options: { only: { type: 'string', default: '' }, long: { type: 'boolean' } },
});

const examples = join(repository, 'docs/examples');
const home = mkdtempSync(join(tmpdir(), 'ottla-examples-'));
const tally = new Tally('examples');

interface Example {
  readonly name: string;
  readonly test: (folder: string) => Promise<unknown>;
}

const maven: Example['test'] = (folder) =>
  run(['mvn', '-q', '-B', 'test', `-DargLine=${withoutNode()['MAVEN_OPTS']}`, ...installJars()], folder, withoutNode());

const underRun = (folder: string, words: readonly string[], env: NodeJS.ProcessEnv = {}): Promise<string> =>
  run([installed.executable, 'run', '--', ...words], folder, { ...withoutNode(), ...env });

const longExamples: readonly Example[] = [
  {
    name: 'run-rust',
    test: (folder) => underRun(folder, ['cargo', 'test', '--locked'], { CARGO_TARGET_DIR: join(cache, 'rust-target') }),
  },
  { name: 'run-spring-boot', test: (folder) => underRun(folder, ['mvn', '-q', '-B', 'test']) },
  {
    name: 'spring-switch',
    async test(folder) {
      installJars();
      await run([await gradle(), '--no-daemon', '-q', 'test'], folder);
    },
  },
];

/** The slowest ones come first, because two run at a time. */
const allExamples: readonly Example[] = [
  ...(options.long === true ? longExamples : []),
  { name: 'junit5', test: maven },
  { name: 'spring-kafka', test: maven },
  { name: 'pytest', test: (folder) => run(['pytest', '-q', '-n', '2'], folder, withoutNode(installed.pythonBin)) },
  {
    name: 'go',
    test: (folder) => {
      cpSync(installed.goModule, join(home, 'ottla-go'), { recursive: true });
      return run(['go', 'test', '-count=1', './...'], folder, withoutNode(dirname(installed.executable)));
    },
  },
  ...['jest', 'vitest', 'node-test', 'nestjs'].map((name) => ({
    name,
    test: (folder: string) => run(['npm', 'test'], folder),
  })),
];
const chosen = allExamples.filter(({ name }) => new RegExp(options.only).test(name));

/** Installs the npm package, and the dependencies of all JavaScript examples, in their parent folder. */
async function installForJavaScript(): Promise<void> {
  const files = chosen.map(({ name }) => join(examples, name, 'package.json')).filter(existsSync);
  if (files.length === 0) return;
  const dependencies = Object.assign({ ottla: `file:${installed.tarball}` }, ...files.map(dependenciesIn)) as object;
  writeFileSync(join(home, 'package.json'), JSON.stringify({ private: true, dependencies }));
  await run(['npm', 'install', '--no-audit', '--no-fund', '--prefer-offline'], home, {
    ...downloadVariables(),
    NODE_OPTIONS: '',
  });
}

function dependenciesIn(file: string): object {
  const { dependencies, devDependencies } = JSON.parse(readFileSync(file, 'utf8')) as Record<string, object>;
  return { ...dependencies, ...devDependencies };
}

async function check({ name, test }: Example): Promise<void> {
  const folder = join(home, name);
  cpSync(join(examples, name), folder, { recursive: true });
  await tally.check(name, async () => void (await test(folder)), LIMIT_MS);
}

try {
  await install();
  await installForJavaScript();
  const waiting = [...chosen];
  const worker = async (): Promise<void> => {
    for (let next = waiting.shift(); next !== undefined; next = waiting.shift()) await check(next);
  };
  await Promise.all([worker(), worker()]);
} catch (error) {
  tally.fail('the artifacts can be installed', error);
} finally {
  rmSync(home, { recursive: true, force: true });
}
tally.close();
