/** `ottla start --detach`, `status`, `logs` and `stop`, and the commands that find the project's broker. */
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import {
  appendFileSync,
  chmodSync,
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { createServer } from 'node:net';
import { join, resolve } from 'node:path';
import { parseEnv } from 'node:util';
import { describe, expect, test } from '@jest/globals';
import { GIT_IGNORE, probePort } from '../../src/base/index.ts';
import { allProjects, type Project } from '../../src/project/index.ts';
import { attachBroker, startBroker } from '../../src/test-kit/index.ts';
import { COMMAND, ottla, printed, SHELL } from '../support/command.ts';
import { Clients, disconnectAll } from '../support/kafkajs-clients.ts';
import { composeFile, FREE_PORTS, freePort, INIT_SCRIPT, TestProject } from '../support/project.ts';
import { eventually, until } from '../support/until.ts';

const START = `start -d ${FREE_PORTS}`;
const NOT_RUNNING = 'Ottla is not running for this project.\n';

const stateOf = ({ folder }: TestProject): Project =>
  allProjects(process.env).find((each) => each.read()?.folder === folder) as Project;

/** A stock client that has only what `ottla status --env` prints. */
async function clientsOf(project: TestProject): Promise<Clients> {
  const env = parseEnv(await project.output('status --env')) as Record<string, string>;
  const { KAFKA_SASL_USERNAME: username = '', KAFKA_SASL_PASSWORD: password, KAFKA_SSL_CA_LOCATION: ca = '' } = env;
  return new Clients(
    { addresses: env['KAFKA_BOOTSTRAP_SERVERS']?.split(',') ?? [] },
    password === undefined ? {} : { ssl: { ca: [readFileSync(ca)] }, sasl: { mechanism: 'plain', username, password } },
  );
}

async function write(project: TestProject, value: string): Promise<void> {
  await (await (await clientsOf(project)).producer()).send({ topic: 'orders', messages: [{ value }] });
  await disconnectAll();
}

async function expectRecords(project: TestProject, expected: readonly string[]): Promise<void> {
  const clients = await clientsOf(project);
  const admin = await clients.admin();
  expect(await admin.fetchTopicOffsets('orders')).toMatchObject([{ high: String(expected.length) }]);
  const { received } = await clients.consumer(['orders'], { autoCommit: false });
  await eventually(() => expect(received).toEqual(expected));
  await disconnectAll();
}

const isFree = (address: string): Promise<unknown> => probePort({ host: '', port: Number(address.split(':').at(-1)) });

test.each([
  ['one broker', FREE_PORTS],
  ['three brokers', `${FREE_PORTS} --brokers 3`],
  ['--secure', `${FREE_PORTS} --secure`],
  ['a compose file', '--compose compose.yaml --no-console'],
])(
  'a day with %s: start, write, stop, start, read, kill, start, wipe',
  async (_, flags) => {
    const project = new TestProject({
      'kafka.yaml': 'records: { orders: [water] }',
      'compose.yaml': composeFile(await freePort()),
      'init.sh': INIT_SCRIPT.replace('orders', 'bills'),
    });
    const start = `start -d ${flags} --contents kafka.yaml -c group.initial.rebalance.delay.ms=0 offsets.topic.num.partitions=1`;
    expect(await project.output(start)).toMatch(/^Ottla is ready.*, data in .*ottla project/m);
    await write(project, 'coffee');
    const { bootstrapServers, dataFolders } = await project.status();
    await project.output('stop');
    for (const address of bootstrapServers.split(',')) await isFree(address);

    await project.output(start);
    await expectRecords(project, ['water', 'coffee']);
    await write(project, 'tea');
    process.kill((await project.status()).pid, 'SIGKILL');
    await eventually(async () => expect(await project.output('status', 1)).toBe(NOT_RUNNING));

    await project.output(start);
    await expectRecords(project, ['water', 'coffee', 'tea']);
    expect(await project.output('stop --wipe')).toContain(`groups and users in ${dataFolders.join(', ')}\n`);
    expect(dataFolders.filter(existsSync)).toEqual([]);
    await project.output(start);
    expect(await project.output('consume orders')).toMatch(/^Using the broker of the project in .*\nwater\n$/);
    expect((await project.output('topics')).includes('bills')).toBe(flags.includes('--compose'));
  },
  180_000,
);

describe('start --detach', () => {
  test('twice at the same moment gives one broker', async () => {
    const project = new TestProject();
    const outputs = await Promise.all([1, 2, 3].map(() => project.output(START)));
    expect(outputs.filter((output) => output.startsWith('Ottla runs already'))).toHaveLength(2);
    const { bootstrapServers } = await project.status();
    for (const output of outputs) expect(output).toContain(`Ottla is ready on ${bootstrapServers}, data`);
  });

  test('names the flags, variables and files that differ, but no secret', async () => {
    const project = new TestProject({ 'kafka.yaml': 'records: { orders: { file: orders.txt } }', 'orders.txt': 'tea' });
    const start = (password: string): string => `${START} --contents kafka.yaml -c ssl.key.password=${password}`;
    await project.output(`${start('first-secret')} --as 3.9`);
    project.write('orders.txt', 'coffee');
    const output = await project.output(`${start('second-secret')} --as 3.8`, 1, {
      env: { KAFKA_NUM_PARTITIONS: '2' },
    });
    expect(output.split('\n').slice(1, -2).sort()).toEqual([
      'ottla:   --as has changed from 3.9 to 3.8',
      'ottla:   --config ssl.key.password has changed',
      'ottla:   orders.txt has changed',
      'ottla:   the variable KAFKA_NUM_PARTITIONS was added after the broker started',
    ]);
    expect(output).toContain('For other flags, run `ottla stop`');
    const { state } = stateOf(project);
    expect(statSync(state).mode & 0o077).toBe(0);
    for (const name of ['record.json', 'log']) expect(readFileSync(join(state, name), 'utf8')).not.toContain('-secret');
  });

  test('that fails exits as in the foreground, names the project that has the port, and leaves nothing running', async () => {
    const first = new TestProject();
    const second = new TestProject({ 'kafka.yaml': 'topics: [a b]' });
    await first.output(START);
    const port = (await first.status()).bootstrapServers.split(':')[1];
    expect(await second.output(`${START} --port ${port}`, 1)).toContain(`the project in ${first.folder} has it`);
    expect(await second.output(`${START} --brokers 2 --contents kafka.yaml`, 1)).toContain('a b');
    expect(await second.output(`${START} --acls`, 2)).toBe(await second.output(`start ${FREE_PORTS} --acls`, 2));
    expect(await stateOf(second).hasProcesses()).toBe(false);
    const all = JSON.parse(await second.output('status --all --json')) as object[];
    expect(all).toMatchObject([{ project: first.folder, state: 'running' }]);
  });

  test("that fails in a subfolder does not hide the project's broker, and a wipe there leaves its data", async () => {
    const project = new TestProject({ 'src/a': '' });
    await project.output(`${START} --topics here`);
    const port = (await project.status()).bootstrapServers.split(':')[1];
    const below = { cwd: project.path('src') };
    await project.output(`${START} --port ${port}`, 1, below);
    expect(await project.output('status', 0, below)).toContain(`running for ${project.folder}\n`);
    const wiped = await project.output('stop --wipe', 0, below);
    expect(wiped).toContain(`ottla stop '${project.folder}' --wipe\n`);
    expect(wiped).toContain(`users in ${project.path('src/data')}\n`);
    expect(await project.output('topics', 0, below)).toContain('here');
  });

  test('outlives its terminal and the script of npm', async () => {
    const project = new TestProject();
    const script = `"$0" "$1" ${START} && kill -s HUP 0`;
    const env = { ...process.env, npm_lifecycle_script: 'ottla start -d' };
    const options = { cwd: project.folder, env, detached: true };
    await once(spawn(SHELL, ['-c', script, process.execPath, COMMAND], options), 'close');
    expect(await project.output('topics create orders')).toContain('Created orders');
    expect((await project.status()).state).toBe('running');
  });

  test.each(['', '--brokers 2'])(
    'prints its warnings and its ready message, and keeps the rest for the log: %s',
    async (flags) => {
      const project = new TestProject({});
      const run = ottla(`${START} --topics orders -c log.retention.hour=1 ${flags}`.trim().split(' '), {
        cwd: project.folder,
      });
      await once(run.process, 'close');
      expect(run.output()).toContain('Ottla is ready');
      expect(run.output()).toMatch(/warning: .*log\.retention\.hour\b/);
      expect(run.output()).not.toMatch(/^\d\d:\d\d:\d\d (?!warning)/m);
      const log = await project.output('logs');
      expect(log).toMatch(/^\d\d:\d\d.*CreateTopics/m);
      expect(log).not.toContain('\x1e');
    },
  );

  test('that is interrupted leaves nothing running', async () => {
    // Broker 2 waits for the file `go`, so that the start cannot be complete before the signal.
    const project = new TestProject({
      'hold.cjs': `while (process.env.OTTLA_BROKER_OF_CLUSTER === '2' && !require('node:fs').existsSync(__dirname + '/go'))
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 10);`,
    });
    const env = { NODE_OPTIONS: `--require ${JSON.stringify(project.path('hold.cjs'))}` };
    const interrupted = ottla(`${START} --brokers 2`.split(' '), { cwd: project.folder, env });
    try {
      await eventually(async () => expect(await project.output('logs')).toContain('registered as broker'), 60_000);
      interrupted.process.kill('SIGINT');
      await eventually(async () => expect(await project.output('logs')).toContain('the start was interrupted'));
    } finally {
      project.write('go', '');
    }
    await until(async () => !(await stateOf(project).hasProcesses()));
  });

  test('does not read the variables of status --env as broker configs', async () => {
    const project = new TestProject();
    await project.output(`${START} --secure`);
    const exports = await project.output('status --env');
    const ofShell = execFileSync(SHELL, ['-c', `${exports}\nprintf %s "$KAFKA_SASL_JAAS_CONFIG"`]).toString();
    const env = parseEnv(exports) as Record<string, string>;
    expect(env['KAFKA_SASL_JAAS_CONFIG']).toBe(ofShell);
    expect(await project.output(`${START} --secure`, 0, { env })).toMatch(/^Ottla runs already/);
    for (const line of ['status', 'status --json', 'logs'])
      expect(await project.output(line)).not.toContain(env['KAFKA_SASL_PASSWORD']);
  });
});

test('the printed variables keep a path with a space and an apostrophe', async () => {
  const project = new TestProject();
  const keys = project.path("bob's keys");
  await project.output([...START.split(' '), '--secure', keys]);
  const inShell = (script: string): string => execFileSync(SHELL, ['-c', script]).toString();
  const exports = await project.output('status --env');
  expect(parseEnv(exports)['KAFKA_SSL_CA_LOCATION']).toBe(join(keys, 'ca.pem'));
  expect(inShell(`${exports}\nprintf %s "$KAFKA_SSL_CA_LOCATION"`)).toBe(join(keys, 'ca.pem'));
});

test('status has the URL of the proxy', async () => {
  const project = new TestProject({});
  await project.output(`${START} --proxy-port 0`);
  const { OTTLA_PROXY_URL: url } = parseEnv(await project.output('status --env'));
  expect(await (await fetch(`${url}/topics`)).json()).toEqual([]);
});

test('status fails for a broker that does not answer', async () => {
  const project = new TestProject();
  await project.output(START);
  const { pid, bootstrapServers } = await project.status();
  process.kill(pid, 'SIGSTOP');
  const { code, output } = await project.run('status').finally(() => process.kill(pid, 'SIGCONT'));
  expect(code).toBe(1);
  expect(output).toMatch(new RegExp(`^Ottla is not answering[^]*No answer from +${bootstrapServers},`));
});

test.each([
  ['data', FREE_PORTS],
  ['ottla-volumes', '--compose compose.yaml --no-console'],
])('after %s was deleted, status fails, and a start leaves a broker that takes records', async (folder, flags) => {
  const project = new TestProject({ 'compose.yaml': composeFile(await freePort()), 'init.sh': INIT_SCRIPT });
  await project.output(`start -d ${flags}`);
  rmSync(project.path(folder), { recursive: true });
  expect(await project.output(`start -d ${flags}`)).toMatch(/^Ottla is ready/m);
  await write(project, 'tea');
  rmSync(project.path(folder), { recursive: true });
  await project.output('status', 1);
  await until(async () => !(await stateOf(project).hasProcesses()));
});

test('a service whose code was missing for a moment fails status, and answers again afterwards', async () => {
  const project = new TestProject();
  const installed = project.path('node_modules/ottla');
  const install = (): void => {
    cpSync(join(COMMAND, '../..'), join(installed, 'dist'), { recursive: true });
    cpSync('package.json', join(installed, 'package.json'));
    symlinkSync(resolve('node_modules'), join(installed, 'node_modules'));
  };
  install();
  const start = [join(installed, 'dist/cli/main.js'), ...START.split(' ')];
  execFileSync(process.execPath, start, { cwd: project.folder, stdio: 'ignore' });
  rmSync(installed, { recursive: true });
  expect(await project.output('status', 1)).toMatch(/No answer from +http:/);
  expect(await project.output(START, 1)).toMatch(/does not work:\n.*http:.* does not answer\n/);
  install();
  expect(await project.output(START)).toMatch(/^Ottla runs already/);
  expect(await (await fetch(`${(await project.status()).registryUrl}/subjects`)).json()).toEqual([]);
});

test("a command fails if another cluster answers at an address of the project's", async () => {
  const project = new TestProject();
  await using other = await startBroker({ topics: ['orders'] });
  await project.output(START);
  const state = stateOf(project).read();
  const path = join(stateOf(project).state, 'record.json');
  const service = { ...state?.service, bootstrapServers: other.bootstrapServers };
  writeFileSync(path, JSON.stringify({ ...state, service }));
  for (const line of ['topics delete orders --execute', 'users set eve'])
    expect(await project.output(line, 1)).toContain('INCONSISTENT_CLUSTER_ID');
  expect(await other.records('orders')).toEqual([]);
});

test('the control API of a compose cluster with durable data deletes nothing, and explain finds that cluster', async () => {
  const project = new TestProject({ 'compose.yaml': composeFile(await freePort()), 'init.sh': INIT_SCRIPT });
  await project.output('start -d --compose compose.yaml --no-console');
  await write(project, 'tea');
  await using kept = await attachBroker({
    url: parseEnv(await project.output('status --env'))['OTTLA_CONTROL_URL'] ?? '',
  });
  const snapshot = await kept.snapshot();
  for (const call of [
    () => kept.clear(),
    () => kept.reset(),
    () => kept.restore(snapshot),
    () => kept.clock.advance('30 days'),
  ])
    await expect(call()).rejects.toThrow('For a cluster of their own, run `ottla stop`');
  expect(await kept.records('orders')).toHaveLength(1);
  await project.output('explain findings');
  expect(await project.output('explain')).toMatch(/writes +orders/);
  await kept.addFault({ api: 'Produce', error: 'INVALID_RECORD' });
  await project.output('run --compose compose.yaml -- true');
  await write(project, 'coffee');
});

test('commands with old variables of status --env do not use another broker that has taken the port', async () => {
  const first = new TestProject();
  const second = new TestProject();
  await first.output(START);
  const env = parseEnv(await first.output('status --env')) as Record<string, string>;
  await first.output('topics create orders', 0, { env });
  await first.output('stop');
  await second.output(`${START} --topics orders --port ${env['KAFKA_BROKERS']?.split(':')[1]}`);
  expect(await first.output('topics delete orders --execute', 1, { env })).toContain(`${first.folder} is stopped`);
});

test('a project with --secure can be renamed, while it runs and while it is stopped', async () => {
  const project = new TestProject({ 'a/README': '' });
  const at = (name: string): { cwd: string } => ({ cwd: project.path(name) });
  await project.output(`${START} --secure --topics orders`, 0, at('a'));
  renameSync(project.path('a'), project.path('b'));
  await eventually(async () => expect(await project.output('topics', 0, at('b'))).toContain('orders'));
  await project.output('stop', 0, at('b'));
  renameSync(project.path('b'), project.path('c'));
  await project.output(`${START} --secure`, 0, at('c'));
  const topics = await project.run('topics', at('c'));
  await project.output('stop', 0, at('c'));
  expect(topics).toMatchObject({ code: 0, output: expect.stringContaining('orders') });
});

test('run --compose waits for a start that is under way', async () => {
  const project = new TestProject({
    'compose.yaml': composeFile(await freePort()).replace('"init":', '"db": { "image": "postgres" }, "init":'),
    'init.sh': INIT_SCRIPT,
    'bin/docker': '#!/bin/sh\nuntil [ -f go ]; do sleep 0.05; done\n',
  });
  chmodSync(project.path('bin/docker'), 0o755);
  const env = { PATH: `${project.path('bin')}:${process.env['PATH']}` };
  const start = ottla('start --compose compose.yaml --no-console --with-services'.split(' '), {
    cwd: project.folder,
    env,
  });
  await until(() => stateOf(project) !== undefined);
  const run = ottla(['run', '--compose', 'compose.yaml', '--', 'true'], { cwd: project.folder });
  await printed(run, /Waiting for the start/);
  project.write('go', '');
  await printed(start, /Ottla is ready/);
  expect({ code: await run.ended, output: run.output() }).toEqual({
    code: 0,
    output: expect.stringContaining('Using the cluster'),
  });
});

test('logs has a tail, follows until the stop, and keeps the log small', async () => {
  const project = new TestProject();
  await project.output(START);
  const following = ottla(['logs', '--follow', '--tail', '1'], { cwd: project.folder });
  await printed(following, /The console is on/);
  const { logPath } = stateOf(project);
  appendFileSync(logPath, `${'x'.repeat(1023)}\n`.repeat(5 * 1024));
  await until(() => existsSync(`${logPath}.1`));
  expect(statSync(logPath).size).toBeLessThan(1024);
  await project.output('stop');
  expect(await following.ended).toBe(0);
  expect(following.output().replaceAll(/^x+\n/gm, '')).toMatch(
    /^The console is on .*\n.* Stopping: ottla stop was called\n$/,
  );
  expect(following.output().match(/^x+$/gm)).toHaveLength(5 * 1024);
  expect(await project.output('logs --tail 1')).toMatch(/^\S+ Stopping: ottla stop was called\n$/);
});

describe('stop', () => {
  test('does not signal a process that has got the process id of a killed broker', async () => {
    const project = new TestProject();
    await project.output(START);
    process.kill((await project.status()).pid, 'SIGKILL');
    const state = stateOf(project);
    const record = state.read();
    await until(async () => !(await state.hasProcesses()));
    const stranger = spawn('sleep', ['60']);
    writeFileSync(join(state.state, 'record.json'), JSON.stringify({ ...record, pid: stranger.pid }));
    expect(await project.output('status', 1)).toBe(NOT_RUNNING);
    expect(await project.output('stop')).toBe(NOT_RUNNING);
    expect(await project.output(START)).toMatch(/^Ottla is ready/m);
    stranger.kill('SIGUSR2');
    expect(await once(stranger, 'exit')).toEqual([null, 'SIGUSR2']);
  });

  test('--wipe deletes only the folder of the last start, and no other that has its path now', async () => {
    const project = new TestProject({ 'bad.yaml': 'topics: [a b]' });
    await project.output(`${START} --topics orders`);
    await project.output('stop');
    await project.output(`${START} --data-dir scratch --contents bad.yaml`, 1);
    expect(await project.output('stop --wipe')).toContain(`users in ${project.path('scratch')}\n`);
    await project.output(`${START} --data-dir scratch --contents missing.yaml`, 1);
    expect(await project.output('stop --wipe')).toContain('no data to delete');
    await project.output(START);
    await project.output('stop');
    renameSync(project.path('data'), project.path('first'));
    cpSync(project.path('first'), project.path('data'), { recursive: true });
    expect(await project.output('stop --wipe', 1)).toContain('is another folder than');
    expect(readdirSync(project.path('data'))).toContain('meta.properties');
  });

  test('--wipe leaves a folder that another project uses too', async () => {
    const owner = new TestProject();
    const guest = new TestProject();
    for (const project of [owner, guest]) {
      await project.output([...START.split(' '), '--data-dir', owner.path('data')]);
      await project.output('stop');
    }
    expect(await guest.output('stop --wipe', 1)).toContain(`the project in ${owner.folder} has used the same data`);
  });

  test('names a project whose folder is gone, and ignores a relative XDG_STATE_HOME', async () => {
    const project = new TestProject({ 'gone/a': '' });
    const cwd = project.path('gone');
    const env = { HOME: project.folder, XDG_STATE_HOME: 'state' };
    await project.output(`${START} --memory`, 0, { cwd, env });
    rmSync(cwd, { recursive: true });
    expect(await project.output('status --all', 0, { env })).toContain(`running for ${cwd}\n`);
    expect(await project.output('stop gone', 0, { env })).toBe(`Stopped Ottla for ${cwd}.\n`);
    expect(await project.output('stop never', 1, { env })).toContain('no broker was started in');
  });

  test('works on a full disk, like status, logs and --wipe, and a start there says why it fails', async () => {
    const project = new TestProject({ 'disk/a': '' });
    const script = `mount -t tmpfs -o size=4m,nr_inodes=200 tmpfs disk && cd disk && export XDG_STATE_HOME="$PWD"
      o() { "$0" "$COMMAND" "$@" 2>&1; echo "$1: $?"; }
      o ${START}; head -c 5000000 /dev/zero >full; for n in $(seq 200); do touch $n; done 2>/dev/null
      o status; o logs; o ${START}; o stop --wipe; ls -d data`;
    const options = { cwd: project.folder, env: { ...process.env, COMMAND }, encoding: 'utf8' } as const;
    const { stdout } = spawnSync('unshare', ['-rm', SHELL, '-c', script, process.execPath], options);
    expect(stdout).toMatch(
      /start: 0\nOttla is not working[^]*Full disk[^]*status: 1\n[^]*logs: 0\n.*ENOSPC.*\nstart: 1\n[^]*Deleting all.*\nstop: 0\n$/,
    );
  });

  test("--wipe deletes neither a folder of the user, nor the user's file, nor data in use", async () => {
    const project = new TestProject();
    expect(await project.output('stop --wipe')).toBe(`${NOT_RUNNING}There is no data to delete.\n`);
    const unknown = new TestProject({ 'data/meta.properties': '', 'data/.gitignore': GIT_IGNORE.text });
    expect(await unknown.output('stop --wipe', 1)).toContain('no start of this project on');
    mkdirSync(project.path('mine'));
    await project.output(`${START} --data-dir mine`);
    expect(await project.output('stop --wipe', 1)).toContain(`Ottla has not created ${project.path('mine')}`);
    expect(readdirSync(project.path('mine'))).toContain('meta.properties');

    await project.output(`${START} --topics orders`);
    await write(project, 'tea');
    project.write('data/orders-0/dump.txt', '1');
    expect(await project.output('stop --wipe', 1)).toContain('dump.txt is no file of a broker');
    rmSync(project.path('data/orders-0/dump.txt'));
    project.write('data/sales.csv', '1');
    expect(await project.output('stop --wipe', 1)).toContain('sales.csv is no file of a broker');
    await printed(ottla(`start ${FREE_PORTS} --data-dir data`.split(' '), { cwd: project.folder }), /Ottla is ready/);
    expect(await project.output('stop --wipe', 1)).toContain('is in use by another broker');
    expect(readdirSync(project.path('data'))).toEqual(expect.arrayContaining(['meta.properties', 'sales.csv']));
  });
});

test("commands use the project's broker below its folder, unless anything names another cluster", async () => {
  const project = new TestProject({ 'src/deep/a': '', 'other/.git/HEAD': '', 'a.avsc': '"int"' });
  await using other = await startBroker({ topics: ['elsewhere'] });
  await project.output(`${START} --secure --topics here`);
  const { bootstrapServers } = await project.status();
  const cwd = project.path('src/deep');
  const note = `Using the broker of the project in ${project.folder}: ${bootstrapServers}.\n`;
  expect(await project.output('topics', 0, { cwd })).toMatch(new RegExp(`^${note}[^]*here`));
  expect(await project.output('schemas register a-value ../../a.avsc', 0, { cwd })).toContain(note);

  const address = other.bootstrapServers;
  const env = { XDG_CONFIG_HOME: project.path('config') };
  project.write('other.properties', `bootstrap.servers=${address}`);
  const expectOther = async (line: string, variables = {}): Promise<void> =>
    expect(await project.output(line, 0, { env: { ...env, ...variables } })).toMatch(/^NAME.*\nelsewhere/);
  await Promise.all([
    expectOther(`topics -b ${address}`),
    expectOther(`topics -X metadata.broker.list=${address}`),
    expectOther('topics -F other.properties'),
    expectOther('topics', { KAFKA_BOOTSTRAP_SERVERS: address }),
  ]);
  await project.output(`profiles set other -b ${address}`, 0, { env });
  await project.output('profiles use other', 0, { env });
  await expectOther('topics');

  expect(await project.output('status', 1, { cwd: project.path('other') })).toBe(NOT_RUNNING);
  await project.output('stop', 0, { cwd });
  expect(await project.output('topics', 1)).toContain(`the broker of the project in ${project.folder} is stopped`);
});

test("a topic of an init script gets the contents' records once, also after a failed start, and a warning if it differs", async () => {
  const project = new TestProject({
    'kafka.yaml': 'records: { orders: [{ value: water, partition: 5 }] }',
    'compose.yaml': composeFile(await freePort()),
    'init.sh': INIT_SCRIPT,
  });
  const start = 'start -d --compose compose.yaml --contents kafka.yaml --no-console';
  await project.output(start, 1);
  project.write('kafka.yaml', '{ topics: [{ name: orders, partitions: 2 }], records: { orders: [water] } }');
  for (const stop of ['stop', 'stop --wipe', 'stop']) {
    expect(await project.output(start)).toContain('the data differ from kafka.yaml: topic orders: grow from 1 to 2');
    expect(await project.output('consume orders')).toMatch(/^Using .*\nwater\n$/);
    await project.output(stop);
  }
}, 120_000);

test('run --compose uses the cluster of a running start, refuses flags that this cluster lacks, and does not mistake another broker for it', async () => {
  const port = await freePort();
  const project = new TestProject({ 'compose.yaml': composeFile(port), 'init.sh': INIT_SCRIPT });
  const run = (...flags: string[]): string[] => [
    ...['run', '--compose', './compose.yaml', ...flags, '--'],
    ...[SHELL, '-c', 'echo tea | "$0" "$1" produce orders; exit 7', process.execPath, COMMAND],
  ];
  const foreground = ottla(['start', '--compose', 'compose.yaml', '--no-console'], { cwd: project.folder });
  await printed(foreground, /Running without Docker: /);
  expect(await project.output(run(), 7)).toContain('Its data is not fresh');
  expect(await project.output('consume orders')).toMatch(/\ntea\n$/);
  const refusal = await project.output(run('--strict', '--fail-on-findings'), 2);
  expect(refusal).toMatch(/^ottla: --strict cannot apply.*\nottla: --fail-on-findings cannot apply/);
  project.write('init.sh', `${INIT_SCRIPT}echo done`);
  expect(await project.output(run(), 1, { env: { PARTITIONS: '2' } })).toMatch(
    /init.sh has changed\n.*the service kafka has changed\n[^]*the port is in use.*\n.*the project in .* has it/,
  );
  await project.output('stop');
  expect(await foreground.ended).toBe(0);

  const stranger = createServer().listen(port, 'localhost');
  await once(stranger, 'listening');
  const output = await project.output(run(), 1).finally(() => stranger.close());
  expect(output).toMatch(
    /the port is in use; stop the program that holds it or publish another port in the compose file\n$/,
  );
}, 120_000);
