/** Runs Apache Kafka's own integration tests on broker processes. README.md describes the options and the adapter. */
import { execFile, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { parseArgs, promisify } from 'node:util';
import { repository } from '../../support/brokers.ts';
import { killAtExit } from '../../support/children.ts';
import { Tally } from '../../support/tally.ts';
import { compiledJava, jarsOfPom, kafkaClassPath } from '../../support/toolchain.ts';
import { flagsOfTests, leftOut } from './exceptions.ts';
import { RELEASE, selection, subjects, testsNamed, type Tests } from './lists.ts';

const { values: options, positionals: names } = parseArgs({
  allowPositionals: true,
  options: {
    all: { type: 'boolean' },
    broker: { type: 'string', default: 'ottla' },
    'group-protocol': { type: 'string', default: '' },
    'left-out': { type: 'boolean' },
    seconds: { type: 'string', default: '150' },
  },
});
const isSelection = names.length === 0 && options.all !== true;

const here = join(repository, 'compat-tests/protocol/apache-tests');
const JVM_FLAGS = ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-XX:-UsePerfData'];
/** A network of its own keeps the tests' ports apart from other programs. Brokers end with the namespace. */
const ISOLATED = [
  ...['unshare', '--user', '--map-root-user', '--net', '--pid', '--fork', '--kill-child', '--mount-proc'],
  ...['sh', '-c', 'ip link set lo up && exec "$@"', 'sh'],
];

const tally = new Tally('apache-tests');
const scratch = mkdtempSync(join(tmpdir(), 'ottla-apache-tests-'));
process.on('exit', () => rmSync(scratch, { recursive: true, force: true, maxRetries: 5 }));
mkdirSync(join(repository, 'compat-tests/.cache'), { recursive: true });
const logs = mkdtempSync(join(repository, 'compat-tests/.cache/apache-tests-'));

const librariesOf = async (release: string): Promise<string> =>
  join(await jarsOfPom(join(here, 'jars/pom.xml'), release), '*');

/** The variables from which the adapter starts a node. */
async function brokerEnvironment(): Promise<NodeJS.ProcessEnv> {
  if (options.broker === 'apache' || options.broker === 'reference')
    return {
      BROKER_COMMAND: `java ${JVM_FLAGS.join(' ')} -Xmx512m $KAFKA_OPTS -cp "$BROKER_CODE" kafka.Kafka "$0"`,
      BROKER_CODE: await (options.broker === 'apache' ? librariesOf(RELEASE) : kafkaClassPath()),
    };
  if (options.broker !== 'ottla') throw new Error('--broker must be ottla, apache or reference');
  const flags = '--no-console --no-metrics --no-schema-registry --stop-with-stdin --log-format text';
  return {
    BROKER_COMMAND: `"$BROKER_NODE" "$BROKER_CODE" start $OTTLA_FLAGS ${flags} --properties "$0"`,
    BROKER_NODE: process.execPath,
    BROKER_CODE: join(repository, 'dist/cli/main.js'),
  };
}

/** The class path of the tests, on which the adapter's shells precede Kafka's server classes. */
async function classPathOf(release: string): Promise<string> {
  const sources = readdirSync(join(here, 'adapter')).map((name) => join(here, 'adapter', name));
  const adapter = await compiledJava(sources, await librariesOf(release));
  const shells = join(scratch, `shells-${release}`);
  await promisify(execFile)('java', [...JVM_FLAGS, '-cp', adapter, 'adapter.Hollow', shells]);
  return [shells, join(here, 'resources'), adapter].join(':');
}

/** Runs tests of one release in one JVM. Returns the names of those that ran, as `Class#method`. */
async function run(release: string, tests: readonly Tests[]): Promise<string[]> {
  const canIsolate = spawnSync('env', [...ISOLATED, 'true']).status === 0;
  const java = [
    ...['java', ...JVM_FLAGS, '-Xmx1g', `-Djava.io.tmpdir=${scratch}`],
    // Without verification, SASL tests that use no Kerberos do not need its jars.
    ...['-XX:+UnlockDiagnosticVMOptions', '-XX:-BytecodeVerificationRemote'],
    ...['-cp', await classPathOf(release), 'adapter.Runner', logs, options.seconds, options['group-protocol']],
  ];
  const env = { ...process.env, ...(await brokerEnvironment()) };
  const jvm = killAtExit(
    spawn('env', [...(canIsolate ? ISOLATED : []), ...java], { cwd: scratch, env, stdio: ['pipe', 'pipe', 'inherit'] }),
  );
  const exited = once(jvm, 'exit');
  const plan = [
    ...(options['left-out'] ? [] : leftOut).flatMap((each) => each.tests.map((test) => ['skip', `(.*\\.)?${test}`])),
    ...flagsOfTests.flatMap((each) => each.tests.map((test) => ['flags', `(.*\\.)?${test}`, each.flags])),
    ...tests.map(({ testClass, methods }) => ['run', testClass, methods]),
  ];
  jvm.stdin.end(plan.map((fields) => `${fields.join('\t')}\n`).join(''));
  const ran: string[] = [];
  for await (const line of createInterface(jvm.stdout)) {
    const [status, name = '', variant, seconds, detail] = line.split('\t');
    const what = `${name} ${variant} (${seconds} s)`.replace('  ', ' ');
    ran.push(name);
    if (status === 'PASS') tally.ok(what);
    else if (status === 'INTERNALS' && !isSelection) console.log(`left out ${what}: it needs ${detail}`);
    else if (status === 'SKIP' && !isSelection) console.log(`left out ${what}: ${detail}`);
    else tally.fail(what, detail ?? line);
  }
  const [code, signal] = (await exited) as [number | null, string | null];
  if (code !== 0) tally.fail(`the tests of ${release}`, `the JVM ended with ${code ?? signal}`);
  return ran;
}

const chosen = isSelection ? selection : (options.all ? Object.keys(subjects) : names).flatMap(testsNamed);
for (const release of new Set(chosen.map((each) => each.release))) {
  const tests = chosen.filter((each) => each.release === release);
  const ran = await run(release, tests);
  for (const { testClass, methods } of tests) {
    const named = new RegExp(`^${testClass}(#(${methods}))?$`);
    if (!ran.some((name) => named.test(name))) tally.fail(`${testClass}#${methods}`, 'no such test ran on a broker');
  }
}
console.log(`   the logs of failed tests are in ${logs}`);
tally.close();
