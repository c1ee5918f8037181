/** Without `--live` or `--record`, the exports of Apache Kafka and the results of the actions on it come from the recording. */
import { deepEqual, equal, match, ok } from 'node:assert/strict';
import { execFile, type PromiseWithChild } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { parseArgs, promisify } from 'node:util';
import { counted, Slots } from '../../../src/base/index.ts';
import { eventually, until } from '../../../test/support/until.ts';
import { freePort, repository } from '../../support/brokers.ts';
import { killAtExit } from '../../support/children.ts';
import { javaCommand } from '../../support/program.ts';
import { Recording } from '../../support/recorded.ts';
import { Tally } from '../../support/tally.ts';
import { compiledJava, confluentPython } from '../../support/toolchain.ts';
import { apacheCluster } from './apache-cluster.ts';
import { brokerRules, drawnConfigs, OF_SHARE_STATE, topicRules, type Configs } from './drawn-configs.ts';
import {
  ACTIONS,
  BEFORE_KAFKA_4,
  contentsOf,
  LATEST,
  PASSWORD,
  ROUNDS,
  SERVICE,
  sourceOf,
  VERSIONS,
  type Round,
} from './source.ts';

type Endings = Readonly<Record<string, string>>;

/** An export, and how the actions have ended after it. */
interface OfRound {
  readonly file: string;
  readonly endings: Endings;
}

interface OfSource extends Record<Round, OfRound> {
  /** Of a new cluster of the latest release with the same properties. */
  readonly upgraded?: Endings;
}

const RECORDED_SEEDS = '1-6';
const { values: flags } = parseArgs({
  options: {
    live: { type: 'boolean' },
    record: { type: 'boolean' },
    show: { type: 'boolean' },
    seeds: { type: 'string', default: RECORDED_SEEDS },
    all: { type: 'boolean' },
  },
});
const MAIN = join(repository, 'dist/cli/main.js');
const run = promisify(execFile);
const ottla = (cwd: string, line: string, ...words: string[]): PromiseWithChild<{ stdout: string; stderr: string }> =>
  run(process.execPath, [MAIN, ...line.split(' '), ...words], { cwd });

const classPath = await compiledJava([join(import.meta.dirname, 'Actions.java')]);
const { python } = await confluentPython();

/** Without times, offsets, the order of a hash set, and the wording that differs between releases: Ottla has that of the latest. */
const comparable = (line: string): string =>
  line
    .replace(/-?\d{13,}|offset \d+/g, 'N')
    .replace(/(?<=^InvalidReplicationFactorException: ).*/, (text) => [...new Set(text.match(/\d+/g))].join())
    .replace(/\.$/, '')
    .replace(/(?<=mechanisms are \[).*(?=])/, (names) => names.split(', ').sort().join(', '))
    .trim();

/** Java's client also reads these configs. */
const DESCRIBED = { broker: brokerRules, 'own.drawn': topicRules };

/** @param folder has client.properties and librdkafka.conf */
async function endingsAt(folder: string, round: Round): Promise<Endings> {
  const describing = Object.fromEntries(Object.keys(DESCRIBED).map((name) => [name, `describe ${name}`]));
  const clients = {
    java: {
      ...javaCommand(classPath, 'Actions', [join(folder, 'client.properties')], 'OFF'),
      actions: { ...ACTIONS, ...describing },
    },
    librdkafka: {
      command: python,
      args: [join(import.meta.dirname, 'actions.py'), join(folder, 'librdkafka.conf')],
      actions: ACTIONS,
    },
  };
  const all = Object.entries(clients).map(async ([client, { command, args, actions }]) => {
    const words = Object.values(actions).map((each) => each.replace('%', `${client}.${round}`));
    const { stdout } = await run(command, [...args, ...words], { timeout: 300_000 });
    const lines = [...stdout.matchAll(/^ended (.*)/gm)].map(([, line = '']) => line);
    equal(lines.length, words.length, stdout);
    return Object.keys(actions).map((name, at) => [`${client}, ${name}`, lines[at] ?? ''] as const);
  });
  return Object.fromEntries((await Promise.all(all)).flat());
}

/** With one ending for each config of the release that affects clients, in place of all configs. */
function withConfigs(endings: Endings, release: string): Endings {
  const all = new Map(Object.entries(endings));
  for (const [resource, rulesOf] of Object.entries(DESCRIBED)) {
    const line = all.get(`java, ${resource}`) ?? '';
    match(line, /^ok /);
    all.delete(`java, ${resource}`);
    const entries = line.slice('ok '.length).split('\t');
    for (const { name } of rulesOf(release))
      all.set(`${name} of ${resource}`, entries.find((each) => each.startsWith(`${name}=`)) ?? 'not listed');
  }
  return Object.fromEntries(all);
}

function writeSettings(folder: string, address: string, mechanism: string, user: string, password: string): void {
  const common = `bootstrap.servers=${address}\nsecurity.protocol=SASL_PLAINTEXT\nsasl.mechanism=${mechanism}\n`;
  const module = `org.apache.kafka.common.security.${mechanism === 'PLAIN' ? 'plain.Plain' : 'scram.Scram'}LoginModule`;
  writeFileSync(
    join(folder, 'client.properties'),
    `${common}sasl.jaas.config=${module} required username="${user}" password="${password}";\n`,
  );
  writeFileSync(join(folder, 'librdkafka.conf'), `${common}sasl.username=${user}\nsasl.password=${password}\n`);
}

/** An empty registry, so that an export does not ask the default port. */
const registryPort = await freePort();
createServer(({ url }, response) =>
  response.end(url?.startsWith('/config') ? '{"compatibilityLevel":"BACKWARD"}' : '[]'),
)
  .listen(registryPort, '127.0.0.1')
  .unref();
const REGISTRY = `--schema-registry http://127.0.0.1:${registryPort}`;

const releaseOf = (version: string): string => version.replace(/\.\d+$/, '');

/** Starts Apache Kafka, and exports it before each of these rounds. */
async function roundsAt(seed: number, version: string, rounds: readonly Round[], folder: string): Promise<OfRound[]> {
  const source = { ...sourceOf(seed), version };
  const { broker, topic } = drawnConfigs(seed, releaseOf(sourceOf(seed).version));
  // Without it, a single broker has no groups.
  const needed: Configs = source.brokers === 1 ? { 'offsets.topic.replication.factor': '1' } : {};
  await using cluster = await apacheCluster(source, { ...needed, ...broker });
  const signIn = (user: string): void =>
    writeSettings(folder, cluster.address, source.mechanisms[0] ?? '', user, PASSWORD);
  // A later release refuses a new topic with a config that it has removed.
  const kept = topicRules(releaseOf(version)).flatMap(({ name }) => (name in topic ? [[name, topic[name]]] : []));
  writeFileSync(join(folder, 'source.json'), JSON.stringify(contentsOf(source, Object.fromEntries(kept) as Configs)));
  await eventually(() => ottla(folder, `apply source.json --execute -b ${cluster.openAddress}`), 60_000);
  await eventually(() => ottla(folder, `apply source.json -b ${cluster.openAddress}`), 60_000);
  const results: OfRound[] = [];
  for (const round of rounds) {
    signIn('admin');
    writeFileSync(join(folder, 'ottla.yaml'), 'cluster:\n  port: auto\n');
    const { stderr } = await ottla(folder, `export ottla.yaml -F client.properties ${REGISTRY}`);
    if (flags.show) console.log(stderr);
    await ottla(folder, 'apply ottla.yaml -F client.properties');
    signIn(SERVICE);
    results.push({ file: readFileSync(join(folder, 'ottla.yaml'), 'utf8'), endings: await endingsAt(folder, round) });
  }
  match((await ottla(folder, `export -F client.properties ${REGISTRY}`)).stderr, /Unknown.*the ACLs/);
  return results;
}

async function ofApache(seed: number, folder: string): Promise<OfSource> {
  const { version } = sourceOf(seed);
  const [first, second] = (await roundsAt(seed, version, ROUNDS, folder)) as [OfRound, OfRound];
  const [upgraded] = version === BEFORE_KAFKA_4 ? await roundsAt(seed, LATEST, ['new'], folder) : [];
  return { new: first, used: second, ...(upgraded && { upgraded: upgraded.endings }) };
}

type Start = (folder: string, round: Round) => Promise<Endings>;

/** @param options of `ottla run` */
const inRun =
  (...options: string[]): Start =>
  async (folder, round) => {
    // The command prints its client settings, and exits when the actions have ended.
    const told = join(folder, 'told');
    const done = join(folder, 'done');
    const script = 'echo "$OTTLA_COMMAND_CONFIG" > told.new; mv told.new told; until [ -e done ]; do sleep 0.5; done';
    const running = ottla(folder, `run --user ${SERVICE}`, ...options, '--', 'sh', '-c', script);
    killAtExit(running.child);
    let hasEnded = false;
    const ended = running.catch(String).finally(() => (hasEnded = true));
    try {
      await until(() => hasEnded || existsSync(told), 'the command has started', 180_000, 100);
      if (hasEnded) throw new Error(`ottla run has not started its command: ${JSON.stringify(await ended)}`);
      return await endingsAt(dirname(readFileSync(told, 'utf8')), round);
    } finally {
      writeFileSync(done, '');
      await running;
    }
  };

/** The ways to start from `ottla.yaml` in a folder. */
const STARTS: Readonly<Record<string, Start>> = {
  async 'ottla start'(folder, round) {
    await ottla(folder, `start -d --user ${SERVICE}`);
    try {
      const asAdmin = '-F ottla-security/admin.properties';
      await ottla(folder, `apply ottla.yaml ${asAdmin}`);
      const again = await ottla(folder, `export ${asAdmin}`);
      equal(again.stdout, readFileSync(join(folder, 'ottla.yaml'), 'utf8').replace('  port: auto\n', ''));
      return await endingsAt(join(folder, 'ottla-security'), round);
    } finally {
      await ottla(folder, 'stop');
    }
  },
  'ottla run': inRun(),
  async startBroker(folder, round) {
    const { startBroker } = (await import(
      join(repository, 'dist/testing/index.js')
    )) as typeof import('../../../src/test-kit/index.ts');
    await using broker = await startBroker({ files: [join(folder, 'ottla.yaml')], cluster: { user: SERVICE } });
    ok(broker.security);
    const { mechanism, username, password } = broker.security;
    writeSettings(folder, broker.bootstrapServers, mechanism.toUpperCase(), username, password);
    return await endingsAt(folder, round);
  },
};

/** The check of a seed without `--all`: 0 for the new cluster, 1 for the used one, 2 for the upgrade. */
const BY_DEFAULT: Readonly<Record<number, number>> = { 1: 1, 4: 0, 5: 2, 6: 0 };

const tally = new Tally('rules');
const recordings = new Map(VERSIONS.map((version) => [version, new Recording<OfSource>('rules', version)]));
const [first = 1, last = first] = flags.seeds.split('-').map(Number);
const seeds = Array.from({ length: last - first + 1 }, (_, at) => first + at);
const isLive = flags.live ?? flags.record ?? false;

async function inFolder<T>(work: (folder: string) => Promise<T>): Promise<T> {
  const folder = mkdtempSync(join(tmpdir(), 'ottla-rules-'));
  try {
    return await work(folder);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** @param release that of the endings */
async function compare({ file, endings }: OfRound, release: string, start: Start, round: Round): Promise<void> {
  if (flags.show) console.log(file, withConfigs(endings, release));
  match(endings['java, a topic without the right to write'] ?? '', /^TopicAuthorizationException/);
  const ofApache = withConfigs(endings, release);
  const ofOttla = await inFolder(async (folder) => {
    writeFileSync(join(folder, 'ottla.yaml'), file);
    return withConfigs(await start(folder, round), release);
  });
  const isUpgrade = !file.includes(`as: "${release}"`);
  const differing = Object.keys(ofApache)
    .filter((action) => !(isUpgrade && OF_SHARE_STATE.test(action)))
    .filter((action) => comparable(ofOttla[action] ?? '') !== comparable(ofApache[action] ?? ''));
  for (const action of differing)
    console.log(`${action}\n  Apache Kafka: ${ofApache[action]}\n  Ottla: ${ofOttla[action]}`);
  deepEqual([differing, Object.keys(ofOttla).sort()], [[], Object.keys(ofApache).sort()]);
}

async function checkSeed(seed: number): Promise<void> {
  const { version, brokers } = sourceOf(seed);
  const recording = recordings.get(version) as Recording<OfSource>;
  const name = `seed ${seed}`;
  const title = `${name}, Apache Kafka ${version} with ${counted(brokers, 'broker')}`;
  const source = isLive ? recording.add(name, await inFolder((folder) => ofApache(seed, folder))) : recording.get(name);
  if (flags.record) recording.save(flags.seeds === RECORDED_SEEDS);
  const release = releaseOf(version);
  const checks: Record<string, () => Promise<void>> = {};
  for (const [at, round] of ROUNDS.entries()) {
    const [way, start] = Object.entries(STARTS)[(seed + at) % 3] as [string, Start];
    checks[`each action ends as on the ${round} cluster, after ${way}`] = async () => {
      match(source[round].file, new RegExp(`as: "${release}"`));
      await compare(source[round], release, start, round);
    };
  }
  const { upgraded: endings } = source;
  const latest = releaseOf(LATEST);
  if (endings !== undefined)
    checks[`the cell ${latest} ends as Apache Kafka ${LATEST} with the same properties`] = () =>
      compare({ file: source.new.file, endings }, latest, inRun('--matrix', `as=${latest}`), 'new');
  for (const [at, [what, check]] of Object.entries(checks).entries())
    if (isLive || flags.all || at === BY_DEFAULT[seed]) await tally.check(`${title}: ${what}`, check);
}

// Most of the time of a check is the wait for a missing topic. With more at once, clients time out on a busy machine.
const slots = new Slots(isLive ? 1 : 2);
await Promise.all(seeds.map((seed) => slots.run(() => checkSeed(seed))));
tally.close();
