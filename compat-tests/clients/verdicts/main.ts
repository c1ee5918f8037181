/**
 * Runs each client on its defaults through each situation, all at the same time. A cell passes if every view gives the right verdict,
 * and then no other one for a minute.
 */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs, promisify } from 'node:util';
import { allSucceeded, commitOffsets, committedOffsets, createTopics, Producer } from '../../../src/client/index.ts';
import type { Diagnosis, GroupRow } from '../../../src/front-ends/console/api.ts';
import { repository } from '../../support/brokers.ts';
import { javaCommand, Program, type Command } from '../../support/program.ts';
import { Tally } from '../../support/tally.ts';
import { compiledGo, compiledJava, confluentPython } from '../../support/toolchain.ts';
import { BROKERS, clientAt, kafkaAt, post, startOttla } from '../../tools/console/served.ts';

const { values: options } = parseArgs({ options: { seconds: { type: 'string', default: '60' } } });
const HOLD_MS = Number(options.seconds) * 1000;
/** The time limit for a cell to reach its verdict. If a group's commit interval is unknown, a hang is reported after 5 minutes. */
const SETTLE_MS = 420_000;
/** The broker learns a group's commit interval from these commits. Clients commit every 5 s. */
const WARM_UP_MS = 25_000;

const file = (name: string): string => join(import.meta.dirname, name);
const CLIENTS = {
  kafkajs: { command: process.execPath, args: [file('consumer.cjs')] },
  java: javaCommand(await compiledJava([file('VerdictConsumer.java')]), 'VerdictConsumer', []),
  librdkafka: { command: (await confluentPython()).python, args: [file('consumer.py')] },
  'franz-go': { command: await compiledGo(file('../../test-kit/first-test/go'), 'verdicts'), args: [] },
} satisfies Record<string, Command>;
type ClientName = keyof typeof CLIENTS;

const VIEWS = ['list of the console', 'page of the group', 'groups --watch 10s', 'groups'] as const;
type View = (typeof VIEWS)[number];

const FINE = ['caught up', 'keeping up'];
const readsCommitted = (client: ClientName): boolean => client === 'kafkajs' || client === 'librdkafka';

/** The right verdicts, which are the same in all views. */
const SITUATIONS = {
  healthy: () => FINE,
  stopped: () => ['no members'],
  crashing: () => ['stuck'],
  hanging: () => ['stuck'],
  'open-transaction': (client) => (readsCommitted(client) ? ['blocked'] : FINE),
  aborted: () => ['caught up'],
} satisfies Record<string, (client: ClientName) => readonly string[]>;
type Situation = keyof typeof SITUATIONS;

const ottla = await startOttla('--memory');
const brokers = ottla.printed(BROKERS);
const client = clientAt(brokers);
const producer = new Producer(client);
const send = (topics: readonly string[], value: string): Promise<unknown> =>
  producer.send(topics.map((topic) => ({ topic, key: null, value: Buffer.from(value) })));

const cells = (Object.keys(CLIENTS) as ClientName[]).flatMap((kind) =>
  (Object.keys(SITUATIONS) as Situation[]).map((situation) => {
    const name = `${kind}-${situation}`;
    const program = new Program(name, { ...CLIENTS[kind], args: [...CLIENTS[kind].args, brokers, name] });
    /** The verdicts of each view since the situation began. */
    const samples = new Map(VIEWS.map((view) => [view, [] as string[]]));
    return { name, kind, situation, program, samples };
  }),
);
const cellsIn = (...situations: readonly Situation[]) =>
  cells.filter(({ situation }) => situations.includes(situation));
const topicsIn = (...situations: readonly Situation[]): string[] => cellsIn(...situations).map(({ name }) => name);

function repeat(pauseMs: number, step: () => unknown): void {
  void (async () => {
    for (; ; await sleep(pauseMs)) await step();
  })();
}

allSucceeded(
  await createTopics(
    client,
    cells.map(({ name }) => ({ name, partitions: 1 })),
  ),
);
for (const { name } of cells)
  allSucceeded(await commitOffsets(client, name, [{ topic: name, partition: 0, offset: 0 }]));
// Each restart waits for the session of the crashed member to end, so these cells begin first.
await send(topicsIn('crashing'), 'fine');
await send(topicsIn('crashing'), 'crash');
for (const { program } of cells) program.start();
repeat(1_000, () => cellsIn('crashing').forEach(({ program }) => program.isRunning || program.start()));
let busy = cells.map(({ name }) => name);
repeat(500, () => send(busy, 'fine'));

let beganMs = Infinity;
const diagnosisOf = (group: string): Promise<Diagnosis> => post(`${ottla.url}/api/diagnosis`, { group });
async function listed(...flags: readonly string[]): Promise<(readonly [string, string])[]> {
  const args = [join(repository, 'dist/cli/main.js'), 'groups', '--json', '-b', brokers, ...flags];
  const { stdout } = await promisify(execFile)(process.execPath, args);
  return (JSON.parse(stdout) as { group: string; verdict: string }[]).map(({ group, verdict }) => [group, verdict]);
}
function sample(view: View, pauseMs: number, read: () => Promise<(readonly [string, string])[]>): void {
  repeat(pauseMs, async () => {
    const counts = performance.now() >= beganMs;
    const verdicts = new Map(await read());
    if (counts) for (const { name, samples } of cells) samples.get(view)?.push(verdicts.get(name) ?? 'missing');
  });
}
sample('list of the console', 2_000, async () =>
  (await post<GroupRow[]>(`${ottla.url}/api/groups`, {})).map(({ id, verdict }) => [id, verdict]),
);

const working = topicsIn('healthy', 'stopped', 'hanging', 'open-transaction', 'aborted');
while ((await committedOffsets(client, working)).some(({ offsets }) => offsets[0]?.offset === 0)) await sleep(500);
await sleep(WARM_UP_MS);

busy = topicsIn('healthy', 'stopped', 'crashing', 'hanging');
await send(topicsIn('hanging'), 'hang');
await Promise.all(cellsIn('stopped').map(({ program }) => program.kill()));
for (const situation of ['open-transaction', 'aborted'] as const) {
  const writer = kafkaAt(brokers, 'writer').producer({ transactionalId: situation, transactionTimeout: 900_000 });
  await writer.connect();
  const transaction = await writer.transaction();
  for (const topic of topicsIn(situation))
    await transaction.send({ topic, messages: [{ value: 'a' }, { value: 'b' }] });
  if (situation === 'aborted') await transaction.abort();
}
// A hanging client can commit once more, and the others commit their last records.
await sleep(10_000);
beganMs = performance.now();
sample('page of the group', 4_000, () =>
  Promise.all(cells.map(async ({ name }) => [name, (await diagnosisOf(name)).verdict] as const)),
);
sample('groups --watch 10s', 0, () => listed('--watch', '10s'));
sample('groups', 4_000, () => listed());

const tally = new Tally('verdicts');
await Promise.all(
  cells.map(({ name, kind, situation, samples }) =>
    tally.check(
      `${kind}, ${situation}`,
      async () => {
        const isRight = (verdict = ''): boolean => SITUATIONS[situation](kind).includes(verdict);
        const seen = (): string =>
          JSON.stringify(
            [...samples].map(([view, all]) => [view, all.filter((each, at) => each !== all[at - 1]).slice(-6)]),
          );
        while (!VIEWS.every((view) => isRight(samples.get(view)?.at(-1)))) {
          assert.ok(performance.now() < beganMs + SETTLE_MS, `no right verdict: ${seen()}`);
          await sleep(500);
        }
        for (const all of samples.values()) all.length = 0;
        await sleep(HOLD_MS);
        for (const [view, all] of samples) {
          const wrong = all.filter((each) => !isRight(each));
          assert.ok(
            all.length > 0 && wrong.length === 0,
            `${view}: of ${all.length} samples, these are wrong: ${wrong.join()}`,
          );
        }
        if (situation !== 'stopped' && name !== 'kafkajs-hanging') return;
        const causes = (await diagnosisOf(name)).causes.map(({ text }) => text).join(' ');
        assert.match(causes, /\S+ on 127\.0\.0\.1 timed out/);
      },
      2 * SETTLE_MS + HOLD_MS,
    ),
  ),
);
tally.close();
process.exit();
