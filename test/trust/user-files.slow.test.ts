/** Each command of the manual runs among files of the user that have the names which Ottla uses. */
import { readdirSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { startBroker, type TestBroker } from '../../src/test-kit/index.ts';
import { filesBelow } from '../support/file-tree.ts';
import { composeFile, TestProject } from '../support/project.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));

const textsIn = (folder: string, pattern: RegExp): string[] =>
  readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' })
    .filter((path) => pattern.test(path))
    .map((path) => readFileSync(join(root, folder, path), 'utf8'));

/** Every name of a file that the source has in quotes, and the names that Ottla derives from it. */
const NAMES = [
  ...new Set(
    textsIn('src', /(?<!test)\.ts$/)
      .flatMap(
        (text) => text.match(/(?<=')[\w-]+\.(jsonl?|log|txt|pem|properties|conf|cjs|py|jwt|xml|out)(?=')/g) ?? [],
      )
      .flatMap((name) => [name, `${name}.tmp`, `${name}.1`]),
  ),
];
const FOLDERS = ['', 'containers/api', 'wrong', 'users/billing', 'data.ottla-wiped', 'home'];

/** These would wait for a signal or for minutes, or reach a server that the test has not started. */
const LEFT_OUT =
  /^(console|proxy|kafka-server-st\w+)\b|--(app|follow|watch|with-services|host)|-f\b|s3:|https?:|listeners=|\[|<|─/;

/** One command for each set of flags of a start, and one for each other command and kind of file. */
function commandsOfManual(): string[] {
  const lines = [readFileSync(join(root, 'README.md'), 'utf8'), ...textsIn('docs', /\.(md|yml)$/)]
    .flatMap(
      (text) =>
        text.replace(/\\\n/g, '').match(/(?<=^[ -]*(?:run: )?(?:npx (?:--no-install )?)?ottla )[a-z].*/gm) ?? [],
    )
    .map((line) => line.replace(/ +(#|\||2?>|&|-- ).*/, '').trim())
    .filter((line) => !LEFT_OUT.test(line));
  const kindOf = (line: string): string =>
    [
      line.split(' ')[0],
      ...(line.match(/^(start|run|stop)/.test(line) ? /--[\w-]+/g : /\.[a-z]{3,5}\b|--data-dir/g) ?? []),
    ].join(' ');
  return [...new Map(lines.map((line) => [kindOf(line), line])).values()];
}

let broker: TestBroker;
beforeAll(async () => {
  broker = await startBroker({ records: { orders: ['tea'] }, schemaRegistry: true });
});
afterAll(() => broker.stop());

/** The command as the test can run it: on free ports, with the test's broker, and with an end. */
function wordsOf(line: string): string[] {
  const own = line
    .replace(/(?<=--(repeat|matrix) )(\S*=)?(\w+)\S*/g, (_, flag: string, axis = '', first: string) =>
      flag === 'repeat' ? '2' : `${axis}${first}`,
    )
    .replace(/(?<=--data-dir )\/\S+/, 'data')
    .replace(/(?<=-port |--port )\d+/g, '0')
    .replace(/(?<=--control )\S+/, '127.0.0.1:0')
    .replace(
      /(--profile|-b|--bootstrap-server) \S+/g,
      `${line.startsWith('kafka-') ? '--bootstrap-server' : '-b'} ${broker.bootstrapServers}`,
    );
  const words = (own.match(/'[^']*'|"[^"]*"|\S+/g) ?? []).map((word) => word.replace(/^(['"])(.*)\1$/, '$2'));
  const [name] = words;
  if (name === 'start') return [...words, '--port', '0', ...(/ (-d|--detach)\b/.test(line) ? [] : ['-d'])];
  if (name === 'hunt') return [...words, '--time', '1s', '--', 'true'];
  return name === 'run' ? [...words, '--', 'true'] : words;
}

/** Resolves to the files that the command has changed without naming them, and to the folders in which it has created files. */
async function runAmong(line: string, folders: readonly string[]): Promise<{ unnamed: string[]; written: string[] }> {
  const planted = folders.flatMap((folder) => NAMES.map((name) => join(folder, name)));
  const project = new TestProject({
    ...Object.fromEntries(planted.map((path) => [path, '# of the user\n'])),
    '.git/HEAD': '',
    'kafka.yaml': 'topics: [orders]\n',
    'docker-compose.yml': composeFile(0),
    'init.sh': '',
  });
  const before = filesBelow(project.folder);
  const env = {
    HOME: project.path('home'),
    XDG_CONFIG_HOME: project.path('home'),
    KAFKA_BOOTSTRAP_SERVERS: broker.bootstrapServers,
    SCHEMA_REGISTRY_URL: broker.schemaRegistryUrl ?? '',
  };
  const words = wordsOf(line);
  let { output } = await project.run(words, { env });
  const created = [...filesBelow(project.folder).keys()].filter((path) => !before.has(path));
  if (words[0] === 'start') output += (await project.run('stop --wipe', { env })).output;
  const after = filesBelow(project.folder);
  const isNamed = (path: string): boolean =>
    words.includes(path) || output.split(/[\s,:]+/).some((word) => word === path || word.endsWith(`/${path}`));
  return {
    unnamed: [...before.keys()].filter((path) => after.get(path) !== before.get(path) && !isNamed(path)),
    written: [...new Set(created.map(dirname))].filter(
      (folder) => !folders.includes(folder.replace(/^\.$/, '')) && !/-\d+$/.test(basename(folder)),
    ),
  };
}

const commands = commandsOfManual();

test('this test finds commands in the manual, and file names in the source', () => {
  expect(commands).toEqual(expect.arrayContaining(['init', 'stop --wipe', expect.stringContaining('--evidence')]));
  expect(NAMES).toEqual(expect.arrayContaining(['broker.log', 'client.properties']));
});

test.each([...commands, 'run --evidence .', 'start --secure .'])(
  'ottla %s changes no file of the user without naming it',
  async (line) => {
    const { unnamed, written } = await runAmong(line, FOLDERS);
    expect(unnamed).toEqual([]);
    // The folders that the command has created are the user's in a second run.
    expect(written.length === 0 ? [] : (await runAmong(line, [...FOLDERS, ...written])).unnamed).toEqual([]);
  },
  60_000,
);
