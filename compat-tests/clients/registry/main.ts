/**
 * Tests the schema registry with client libraries that register schemas while they produce and read them while they consume. Then kills
 * the broker and checks that no schema is lost. Each library has a program in this folder, which prints one line of JSON for each check:
 * `{"title", "error"?}`.
 */
import { deepStrictEqual, strictEqual } from 'node:assert';
import { join } from 'node:path';
import { Broker, freePort, repository } from '../../support/brokers.ts';
import { Program, type Command } from '../../support/program.ts';
import { Tally } from '../../support/tally.ts';
import {
  compiledGo,
  compiledJava,
  confluentRegistryPython,
  confluentSchemaRegistry,
  kafkajsSchemaRegistry,
} from '../../support/toolchain.ts';
import { checkSameBytes } from './same-bytes.ts';

const fileHere = (file: string): string => join(import.meta.dirname, file);
const ottlaMain = join(repository, 'dist/cli/main.js');
const javascript = (program: string, install: () => Promise<{ readonly folder: string }>) => async () => ({
  command: process.execPath,
  args: [fileHere(program), (await install()).folder],
});
const clients: Readonly<Record<string, () => Promise<Command>>> = {
  '@kafkajs/confluent-schema-registry': javascript('kafkajs-registry.js', kafkajsSchemaRegistry),
  '@confluentinc/schemaregistry': javascript('confluent-registry.js', confluentSchemaRegistry),
  'confluent-kafka-python': async () => ({ command: await confluentRegistryPython(), args: [fileHere('registry.py')] }),
  java: async () => ({
    command: 'java',
    args: ['-XX:TieredStopAtLevel=1', '-cp', await compiledJava([fileHere('Validation.java')]), 'Validation'],
  }),
  // Its first build takes over a minute.
  ...(process.argv.includes('--long') && {
    'confluent-kafka-go': async () => ({
      command: await compiledGo(fileHere('go'), 'serializers'),
      args: [fileHere('orders.json')],
    }),
  }),
};

/** Runs a client's program and counts the checks that it reports. */
async function runClient(name: string, client: Command, addresses: readonly string[]): Promise<void> {
  const command = { ...client, args: [...client.args, ...addresses] };
  const program = new Program(name, command, (line) => {
    const { title, error } = JSON.parse(line) as { readonly title: string; readonly error?: string };
    if (error === undefined) tally.ok(`${name}: ${title}`);
    else tally.fail(`${name}: ${title}`, error);
  });
  program.start();
  const code = await program.ended(process.env['OTTLA_EDIT_SEEDS'] === undefined ? 120_000 : 3_600_000);
  if (code !== 0) throw new Error(`the program exited with ${code}: ${program.lastOutput}`);
}

interface SchemaId {
  readonly id: number;
}

async function request<T>(path: string, schema?: object): Promise<T> {
  const response = await fetch(`${registryUrl}${path}`, {
    headers: { 'content-type': 'application/vnd.schemaregistry.v1+json' },
    ...(schema !== undefined && { method: 'POST', body: JSON.stringify({ schema: JSON.stringify(schema) }) }),
  });
  if (!response.ok) throw new Error(`${path}: ${response.status} ${await response.text()}`);
  return (await response.json()) as T;
}

const tally = new Tally('registry');
const listener = `127.0.0.1:${await freePort()}`;
const registryUrl = `http://${listener}`;
const broker = await Broker.start('ottla', {
  'ottla.schema.registry.listener': listener,
  'group.initial.rebalance.delay.ms': '0',
});
for (const [name, install] of Object.entries(clients)) {
  try {
    await runClient(name, await install(), [broker.address, registryUrl]);
  } catch (error) {
    tally.fail(name, error);
  }
}
await tally.check('Ottla decodes the records of these libraries, and encodes the same bytes', () =>
  checkSameBytes(broker.address, registryUrl),
);
try {
  // It needs the proxy, so it gets a broker of its own.
  const args = [
    ottlaMain,
    'run',
    '--proxy-port',
    '0',
    '--',
    await confluentRegistryPython(),
    fileHere('edits.py'),
    process.execPath,
    ottlaMain,
  ];
  await runClient('edits', { command: process.execPath, args }, []);
} catch (error) {
  tally.fail('edits', error);
}
/** Avro schemas of different sizes are different schemas, so each gets a new id. */
const fixed = (size: number): object => ({ type: 'fixed', name: 'Key', size });
await tally.check('schema ids and subjects are the same after kill -9 of the broker', async () => {
  const { id } = await request<SchemaId>('/subjects/before/versions', fixed(1));
  const before = await request<readonly SchemaId[]>('/schemas');
  strictEqual(before.filter((version) => version.id === id).length, 1);
  await broker.kill();
  await broker.up();
  deepStrictEqual(await request('/schemas'), before);
  strictEqual((await request<SchemaId>('/subjects/after/versions', fixed(2))).id, id + 1);
});
await tally.check('after kill -9 during registrations, each schema id that a client received is valid', async () => {
  const received = new Map<string, number>();
  const registrations = Array.from({ length: 300 }, async (_, index) => {
    const { id } = await request<SchemaId>(`/subjects/burst-${index}/versions`, fixed(index + 100));
    received.set(`burst-${index}`, id);
    if (received.size === 50) await broker.kill();
  });
  await Promise.allSettled(registrations);
  await broker.up();
  strictEqual(received.size >= 50, true);
  strictEqual(new Set(received.values()).size, received.size);
  for (const [subject, id] of received)
    strictEqual((await request<SchemaId>(`/subjects/${subject}/versions/1`)).id, id, subject);
  const { id } = await request<SchemaId>('/subjects/burst-after/versions', fixed(1000));
  strictEqual(id > Math.max(...received.values()), true);
});
await broker.dispose();
tally.close();
