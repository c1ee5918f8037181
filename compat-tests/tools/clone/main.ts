import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { until } from '../../../test/support/until.ts';
import { freePort } from '../../support/brokers.ts';
import { OTTLA } from '../../durability/cluster/cluster.ts';
import { javaCommand, Program } from '../../support/program.ts';
import { readTopic } from '../../support/read-committed.ts';
import { Tally } from '../../support/tally.ts';
import { compiledJava } from '../../support/toolchain.ts';
import { TOPICS_JAVA } from '../../support/topics.ts';
import { readOrders, writeOrders } from './avro.ts';
import { currentKafka, zookeeperKafka, type Source } from './sources.ts';
import { moveIntoVoters } from './voters.ts';

const { values } = parseArgs({ options: { long: { type: 'boolean', default: false }, source: { type: 'string' } } });
const SOURCES = { '4.4': currentKafka, '2.8': zookeeperKafka };
/** On a busy machine, several JVMs take this long. */
const LIMIT_MS = 600_000;
const brokers = values.long ? 3 : 1;
const tally = new Tally('clone');
const home = mkdtempSync(join(tmpdir(), 'ottla-clone-'));
process.on('exit', () => rmSync(home, { recursive: true, force: true, maxRetries: 5 }));
const classPath = await compiledJava([join(import.meta.dirname, 'Migration.java'), TOPICS_JAVA]);

/** Those that a failed step can leave running. */
const programs: Program[] = [];

function started(program: Program): Program {
  program.start();
  return program;
}

const ottla = (...args: readonly string[]): Program =>
  started(new Program('ottla', { command: process.execPath, args: [OTTLA, ...args] }));

/** Resolves to the output. */
async function ended(program: Program, code = 0): Promise<string> {
  assert.equal(await program.ended(LIMIT_MS), code, program.lastOutput.slice(-550));
  return program.lastOutput;
}

async function printed(program: Program, text: string): Promise<void> {
  await until(
    () => program.lastOutput.includes(text) || !program.isRunning,
    `${program.name} to print ${text}`,
    LIMIT_MS,
  );
  assert.ok(program.isRunning, program.lastOutput.slice(0, 550));
}

/** Runs `ottla start` while `use` runs. */
async function withOttla(
  flags: readonly string[],
  use: (address: string, registry: string) => Promise<void>,
): Promise<void> {
  const port = String(await freePort());
  const program = ottla(
    'start',
    '--host',
    '127.0.0.1',
    '-p',
    '0',
    '--schema-registry-port',
    port,
    '--no-metrics',
    '--no-console',
    ...flags,
  );
  try {
    await printed(program, 'Ottla is ready');
    await use(
      `127.0.0.1:${/Ottla is ready.*? on [^ ]*?:(\d+)/.exec(program.lastOutput)?.[1]}`,
      `http://127.0.0.1:${port}`,
    );
  } finally {
    await program.stop();
  }
}

async function migrate(release: string, source: Source, folder: string, registry: string): Promise<void> {
  const check = async (what: string, run: () => Promise<void>): Promise<void> => {
    if (!(await tally.check(`${release}: ${what}`, run, LIMIT_MS))) throw new Error('the later steps need this one');
  };
  const data = join(folder, 'data');
  const stop = join(folder, 'stop');
  const layout = values.long ? ['--brokers', String(brokers)] : [];
  const at = ['-b', source.addresses];
  const clone = (...flags: readonly string[]): Program =>
    ottla('clone', ...at, '--schema-registry', registry, '--timeout', '2m', '-d', data, ...layout, ...flags);
  const load = new Program(
    'the applications',
    javaCommand(classPath, 'Migration', ['before', source.addresses, String(brokers), release, stop]),
  );

  programs.push(load);
  await check('applications fill the source', async () => {
    await printed(started(load), 'writing');
    await writeOrders(source.addresses, registry, 10, 4);
    await ended(ottla('quotas', 'set', '-u', 'alice', 'producer_byte_rate=1000', ...at));
    if (release === '2.8') await ended(ottla('acls', 'create', '-u', 'alice', '-o', 'read', '-t', 'other', ...at));
  });
  await check('the preview has sizes, and names the open transaction', async () => {
    const expected = new RegExp(
      `codecs +3 .* MiB[^]*${release === '2.8' ? '1 ACL' : '0 ACLs'} and 1 quota[^]*open transaction on: payments-0`,
    );
    assert.match(await ended(clone()), expected);
  });
  await check('no broker starts from the folder of a killed run', async () => {
    const killed = clone('--execute', '--throttle', '200000');
    const file = join(data, 'ottla-clone.json');
    await until(
      () => existsSync(file) && readFileSync(file, 'utf8').includes('"copied"'),
      'the first batches',
      LIMIT_MS,
    );
    await killed.kill();
    assert.match(await ended(ottla('start', '-p', '0', '--data-dir', data, ...layout), 1), /incomplete clone/);
  });
  await check(`the next run completes under load${values.long ? ', although a leader is killed' : ''}`, async () => {
    const copying = clone('--execute', '--throttle', values.long ? '300000' : '100000000');
    if (values.long) {
      await printed(copying, 'Retention goes on');
      await source.kill(1);
    }
    // The source compacts `table` twice a second, which can overtake every pass. The last run must succeed.
    await copying.ended(LIMIT_MS);
    const isOvertaken = copying.lastOutput.includes('keys may be missing in table-0, because');
    assert.match(await ended(copying, isOvertaken ? 1 : 0), /or start the cluster/);
    const differences = await ended(clone('--verify'), 1);
    assert.ok(differences.includes('to update it'), differences.slice(-550));
  });
  await check('transactions that end after the last stable offset keep their outcome', () =>
    withOttla(['--from', data, ...(values.long ? [...layout, '--control', '127.0.0.1:0'] : [])], async (address) => {
      const [expected, found] = await Promise.all(
        [source.addresses, address].map((each) => readTopic(each, 'payments')),
      );
      assert.deepEqual(found, expected);
      assert.equal(found?.at(-1)?.value, 'committed');
    }),
  );
  await check('after the applications have stopped, a last run makes both sides equal', async () => {
    writeFileSync(stop, '');
    await ended(load);
    assert.doesNotMatch(await ended(clone('--execute')), /Copied again|open transaction/);
    await ended(clone('--verify'));
  });
  // The chart has the ids from 0 on.
  for (const ids of values.long
    ? [
        [1, 2, 3],
        [0, 1, 2],
      ]
    : [[1, 2, 3]])
    await check(`the nodes ${ids.join()} start with etcd from a clone, and outlive the first`, () =>
      moveIntoVoters(source.addresses, ['codecs', 'readers'], ids, mkdtempSync(join(folder, 'voters')), ids[0] === 0),
    );
  await withOttla(['--data-dir', data, ...layout], async (address, ownRegistry) => {
    await check('the Java applications run at Ottla', async () => {
      const onLine = (line: string): void => {
        if (line.startsWith('ok ')) tally.ok(`${release}: ${line.slice(3)}`);
        if (line.startsWith('FAIL ')) tally.fail(release, line.slice(5));
      };
      await ended(
        started(
          new Program(
            'the applications',
            javaCommand(classPath, 'Migration', ['after', source.addresses, address]),
            onLine,
          ),
        ),
      );
    });
    await check('an Avro consumer goes on with the schemas of the registry', async () =>
      assert.deepEqual(await readOrders(address, ownRegistry, 9), [4, 5, 6, 7, 8, 9]),
    );
  });
  await check('a folder that has served writes is refused', async () =>
    assert.match(await ended(clone('--execute'), 1), /has served writes/),
  );
}

await withOttla(['--memory'], async (_, registry) => {
  for (const [release, start] of Object.entries(SOURCES)) {
    if (release !== (values.source ?? (values.long ? release : '4.4'))) continue;
    const folder = mkdtempSync(join(home, release));
    const source = await start(brokers, folder);
    await migrate(release, source, folder, registry).catch((error: unknown) => tally.fail(release, error));
    await Promise.all([source.dispose(), ...programs.splice(0).map((each) => each.kill())]);
  }
});
tally.close();
// A failed step can leave clients connected.
process.exit();
