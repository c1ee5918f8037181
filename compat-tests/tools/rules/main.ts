/** Without `--live` or `--record`, the exports of Apache Kafka and its endings come from the recording. */
import { deepEqual, equal, match, ok } from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import { parseArgs, promisify } from 'node:util';
import { eventually } from '../../../test/support/until.ts';
import { Broker, freePort, PORT, repository } from '../../support/brokers.ts';
import { killAtExit } from '../../support/children.ts';
import { javaCommand } from '../../support/program.ts';
import { Recording } from '../../support/recorded.ts';
import { Tally } from '../../support/tally.ts';
import { compiledJava, confluentPython } from '../../support/toolchain.ts';
import { ACTIONS, CONTENTS, mechanismsOf, PASSWORD, rulesOf, SERVICE } from './source.ts';

type Endings = Readonly<Record<string, string>>;

interface OfSource {
  readonly file: string;
  readonly endings: Endings;
}

const { values: flags } = parseArgs({
  options: {
    live: { type: 'boolean' },
    record: { type: 'boolean' },
    show: { type: 'boolean' },
    seeds: { type: 'string', default: '1-3' },
  },
});
const MAIN = join(repository, 'dist/cli/main.js');
const run = promisify(execFile);
const ottla = (cwd: string, line: string): Promise<{ stdout: string; stderr: string }> =>
  run(process.execPath, [MAIN, ...line.split(' ')], { cwd });

const classPath = await compiledJava([join(import.meta.dirname, 'Actions.java')]);
const { python } = await confluentPython();

/** Without times, offsets, the order of a hash set, and a hint that Kafka 3.9 does not have. */
const comparable = (line: string): string =>
  line
    .replace(/-?\d{13,}|offset \d+/g, 'N')
    .replace(/ or some brokers have .* cordoned/, '')
    .replace(/(?<=mechanisms are \[).*(?=])/, (names) => names.split(', ').sort().join(', '))
    .trim();

/** @param folder has client.properties and librdkafka.conf */
async function endingsAt(folder: string): Promise<Endings> {
  const clients = {
    java: javaCommand(classPath, 'Actions', [join(folder, 'client.properties')], 'OFF'),
    librdkafka: { command: python, args: [join(import.meta.dirname, 'actions.py'), join(folder, 'librdkafka.conf')] },
  };
  const all = Object.entries(clients).map(async ([client, { command, args }]) => {
    const actions = Object.values(ACTIONS).map((words) => words.replace('%', client));
    const { stdout } = await run(command, [...args, ...actions], { timeout: 180_000 });
    const lines = [...stdout.matchAll(/^ended (.*)/gm)].map(([, line = '']) => line);
    equal(lines.length, actions.length, stdout);
    return Object.keys(ACTIONS).map((name, at) => [`${client}, ${name}`, lines[at] ?? ''] as const);
  });
  return Object.fromEntries((await Promise.all(all)).flat());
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

async function ofApache(release: string, seed: number, folder: string): Promise<OfSource> {
  const [port, controller, mechanisms] = [await freePort(), await freePort(), mechanismsOf(seed)];
  const listeners = `PLAINTEXT://127.0.0.1:${PORT},CLIENTS://127.0.0.1:${port}`;
  const scram = 'org.apache.kafka.common.security.scram.ScramLoginModule required;';
  process.env['KAFKA_VERSION'] = release;
  process.env['KAFKA_JVM_OPTIONS'] = '-XX:+UseSerialGC -XX:TieredStopAtLevel=1';
  const source = await Broker.start('apache', {
    listeners: `${listeners},CONTROLLER://127.0.0.1:${controller}`,
    'advertised.listeners': listeners,
    'controller.quorum.voters': `1@127.0.0.1:${controller}`,
    'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,CLIENTS:SASL_PLAINTEXT',
    'listener.name.clients.sasl.enabled.mechanisms': mechanisms.join(),
    'listener.name.clients.plain.sasl.jaas.config': `org.apache.kafka.common.security.plain.PlainLoginModule required user_admin="${PASSWORD}" user_${SERVICE}="${PASSWORD}";`,
    'listener.name.clients.scram-sha-256.sasl.jaas.config': scram,
    'listener.name.clients.scram-sha-512.sasl.jaas.config': scram,
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:ANONYMOUS;User:admin',
    ...rulesOf(seed),
  });
  try {
    const signIn = (user: string): void =>
      writeSettings(folder, `127.0.0.1:${port}`, mechanisms[0] ?? '', user, PASSWORD);
    writeFileSync(join(folder, 'source.json'), JSON.stringify(CONTENTS));
    await ottla(folder, `apply source.json --execute -b ${source.address}`);
    await eventually(() => ottla(folder, `apply source.json -b ${source.address}`), 30_000);
    signIn(SERVICE);
    match(
      (await ottla(folder, `export -F client.properties ${REGISTRY}`)).stderr,
      /Unknown.*auto\.create\.topics\.enable/,
    );
    signIn('admin');
    writeFileSync(join(folder, 'ottla.yaml'), 'cluster:\n  port: auto\n');
    const { stderr } = await ottla(folder, `export ottla.yaml -F client.properties ${REGISTRY}`);
    if (flags.show) console.log(stderr);
    await ottla(folder, 'apply ottla.yaml -F client.properties');
    signIn(SERVICE);
    return { file: readFileSync(join(folder, 'ottla.yaml'), 'utf8'), endings: await endingsAt(folder) };
  } finally {
    source.abandon();
  }
}

/** The ways to start from `ottla.yaml` in a folder. */
const STARTS: Readonly<Record<string, (folder: string) => Promise<Endings>>> = {
  async 'ottla start'(folder) {
    await ottla(folder, `start -d --user ${SERVICE}`);
    try {
      const asAdmin = '-F ottla-security/admin.properties';
      await ottla(folder, `apply ottla.yaml ${asAdmin}`);
      const again = await ottla(folder, `export ${asAdmin}`);
      equal(again.stdout, readFileSync(join(folder, 'ottla.yaml'), 'utf8').replace('  port: auto\n', ''));
      return await endingsAt(join(folder, 'ottla-security'));
    } finally {
      await ottla(folder, 'stop');
    }
  },
  async 'ottla run'(folder) {
    const words = ['run', '--user', SERVICE, '--', 'sh', '-c', 'echo "$OTTLA_COMMAND_CONFIG"; cat'];
    const child = killAtExit(
      spawn(process.execPath, [MAIN, ...words], { cwd: folder, stdio: ['pipe', 'pipe', 'ignore'] }),
    );
    const ended = once(child, 'close');
    try {
      for await (const line of createInterface({ input: child.stdout })) return await endingsAt(dirname(line));
      throw new Error('ottla run has not started its command');
    } finally {
      child.stdin.end();
      child.stdout.resume();
      await ended;
    }
  },
  async startBroker(folder) {
    const { startBroker } = (await import(
      join(repository, 'dist/testing/index.js')
    )) as typeof import('../../../src/test-kit/index.ts');
    await using broker = await startBroker({ files: [join(folder, 'ottla.yaml')], cluster: { user: SERVICE } });
    ok(broker.security);
    const { mechanism, username, password } = broker.security;
    writeSettings(folder, broker.bootstrapServers, mechanism.toUpperCase(), username, password);
    return await endingsAt(folder);
  },
};

const tally = new Tally('rules');
const recordings = { '4.4.0': new Recording<OfSource>('rules'), '3.9.1': new Recording<OfSource>('rules', '3.9.1') };
const [first = 1, last = first] = flags.seeds.split('-').map(Number);
const seeds = Array.from({ length: last - first + 1 }, (_, at) => first + at);

async function compare(seed: number): Promise<void> {
  const release = seed % 2 === 1 ? '4.4.0' : '3.9.1';
  const [way, start] = Object.entries(STARTS)[(seed - 1) % 3] as [string, (typeof STARTS)[string]];
  const folder = mkdtempSync(join(tmpdir(), 'ottla-rules-'));
  await tally.check(`seed ${seed}: each action ends as with Apache Kafka ${release}, after ${way}`, async () => {
    const [recording, name] = [recordings[release], `seed ${seed}`];
    const { file, endings } =
      (flags.live ?? flags.record) ? recording.add(name, await ofApache(release, seed, folder)) : recording.get(name);
    if (flags.show) console.log(file.replace(/^topics:.*/ms, ''), endings);
    match(file, new RegExp(`as: "${release.slice(0, 3)}"`));
    match(endings['java, a topic without the right to write'] ?? '', /^TopicAuthorizationException/);
    writeFileSync(join(folder, 'ottla.yaml'), file);
    const ofOttla = await start(folder);
    const differing = Object.keys(endings).filter(
      (action) => comparable(ofOttla[action] ?? '') !== comparable(endings[action] ?? ''),
    );
    for (const action of differing)
      console.log(`${action}\n  Apache Kafka: ${endings[action]}\n  Ottla: ${ofOttla[action]}`);
    deepEqual([differing, Object.keys(ofOttla)], [[], Object.keys(endings)]);
  });
  rmSync(folder, { recursive: true, force: true });
}

// Most of the time of a seed is the wait for a missing topic.
if (flags.live ?? flags.record) for (const seed of seeds) await compare(seed);
else await Promise.all(seeds.map(compare));
if (flags.record) for (const recording of Object.values(recordings)) recording.save();
tally.close();
