/** The upgrade and the accidents of an ordinary year, with the steps of the manual. The same clients stay connected throughout. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { killAtExit } from '../../support/children.ts';
import { OTTLA } from '../cluster/cluster.ts';
import { Program } from '../../support/program.ts';
import type { Tally } from '../../support/tally.ts';
import { etcdProgram, RELEASED_COMMIT, releasedOttla } from '../../support/toolchain.ts';
import { powerCut } from './power-cut.ts';
import { Stage } from './stage.ts';
import { CONTROLLER_PORT, type Node, type Voters } from './voters.ts';

/** A node listens this far above the ports of its proxy. */
const PORT_OFFSET = 10_000;
const BURNERS_PER_CORE = 6;
const TOPICS_PER_ROUND = 200;

export interface YearOptions {
  readonly release: string;
  /** Three minor versions below the etcd of the image. */
  readonly oldEtcd: string;
  readonly starvedSeconds: number;
}

/** Needs the network, which the checks do not have. */
export async function toolsOfYear(): Promise<Pick<YearOptions, 'release' | 'oldEtcd'>> {
  return { release: await releasedOttla(RELEASED_COMMIT), oldEtcd: await etcdProgram() };
}

function putBehindProxy(node: Node): Program {
  const { address } = node.machine;
  const listeners = (offset: number): string =>
    `BROKER://${address}:${9092 + offset},CONTROLLER://${address}:${CONTROLLER_PORT + offset}`;
  node.configure(`listeners=${listeners(PORT_OFFSET)}`, `advertised.listeners=${listeners(0)}`);
  const script = [...process.execArgv, join(import.meta.dirname, 'proxy.ts')];
  const args = [...script, address, ...[PORT_OFFSET, 9092, CONTROLLER_PORT].map(String)];
  const proxy = new Program(`the proxy of ${node.name}`, node.machine.inside({ command: process.execPath, args }));
  proxy.start();
  return proxy;
}

/** A step in which the controller's node stays: the controller does not change, and no broker is fenced early. */
function steady(stage: Stage, what: string, run: () => Promise<void>, extraMs = 0): Promise<void> {
  const { voters } = stage;
  const checked = async (): Promise<void> => {
    await voters.controller();
    for (const { events } of voters.brokers) events.length = 0;
    await run();
    await stage.assertWorks(`after this: ${what}`);
    await stage.settle();
    const events = voters.brokers.flatMap((node) => node.events);
    assert.deepEqual(
      events.filter((line) => /is now the active controller|its process has ended/.test(line)),
      [],
    );
    console.log(`   expired sessions: ${events.filter((line) => line.includes('no heartbeat')).length}`);
  };
  return stage.step(what, checked, extraMs);
}

async function standbyOf(voters: Voters): Promise<Node> {
  const controller = await voters.controller();
  return voters.brokers.findLast((node) => node !== controller) ?? assert.fail();
}

async function upgrade(stage: Stage): Promise<void> {
  const { voters } = stage;
  const restart = async (node: Node): Promise<void> => {
    await node.stop();
    node.main = OTTLA;
    await node.start();
    await voters.controller();
  };
  const first = await voters.controller();
  await stage.step(`the controller's node is upgraded from ${RELEASED_COMMIT}`, () => restart(first));
  for (const node of voters.brokers.filter((each) => each !== first)) {
    const what = `${node.name} is upgraded`;
    if (node === (await voters.controller())) await stage.step(what, () => restart(node));
    else await steady(stage, what, () => restart(node));
  }
}

async function wrongEtcd(voters: Voters, program: string): Promise<void> {
  const node = await standbyOf(voters);
  await node.stop();
  node.firstInPath = mkdtempSync(join(node.folder, 'bin-'));
  symlinkSync(resolve(program), join(node.firstInPath, 'etcd'));
  await node.launch();
  await node.printed(/has data of etcd 3\.\d+\.\d+: upgrade etcd by one minor version/);
  await node.kill();
  rmSync(node.etcdFolder, { recursive: true });
  await node.launch();
  await node.printed(/this node has etcd 3\.4\.\d+, which cannot join/);
  assert.deepEqual(await node.etcdProcesses(), []);
  await node.printed(/ready on /);
  await node.stop();
  node.firstInPath = undefined;
  await node.start();
  await voters.controller();
}

/** Each burner has a session of its own, because Linux shares the CPU between sessions first. */
async function starve(voters: Voters, seconds: number): Promise<void> {
  const burners = Array.from({ length: BURNERS_PER_CORE * availableParallelism() }, () =>
    killAtExit(spawn('sh', ['-c', 'while :; do :; done'], { detached: true, stdio: 'ignore' })),
  );
  let isStarved = true;
  const end = (): void => {
    isStarved = false;
    for (const burner of burners) burner.kill('SIGKILL');
  };
  const timer = setTimeout(end, 1_000 * seconds);
  try {
    for (let round = 0; isStarved; round++) {
      const names = Array.from({ length: TOPICS_PER_ROUND }, (_, at) => `load-${round}-${at}`);
      await voters.run('topics', 'create', ...names, '--replication-factor', '3', '--timeout', '2m');
      await voters.run('topics', 'delete', '--execute', ...names, '--timeout', '2m');
    }
  } finally {
    clearTimeout(timer);
    end();
  }
}

export async function playYear(tally: Tally, scratch: string, options: YearOptions): Promise<void> {
  const { release, oldEtcd, starvedSeconds } = options;
  let proxies: readonly Program[] = [];
  const prepare = async ({ brokers }: Voters): Promise<void> => {
    for (const node of brokers) node.main = release;
    proxies = brokers.map(putBehindProxy);
  };
  const steps = async (stage: Stage): Promise<void> => {
    const { voters } = stage;
    await upgrade(stage);
    await steady(stage, 'all proxies restart', async () => {
      for (const proxy of proxies) proxy.signal('SIGHUP');
      await sleep(5_000);
    });
    await steady(stage, 'each node is away for 2.5 s, again and again', async () => {
      const stalls = voters.brokers.map(async (node, at) => {
        await sleep(1_000 * at);
        for (let left = 10; left > 0; left--) await node.stall(2_500).then(() => sleep(500));
      });
      await Promise.all(stalls);
    });
    await steady(stage, 'a frozen etcd is started again', async () => {
      const node = await standbyOf(voters);
      for (const pid of await node.etcdProcesses()) process.kill(pid, 'SIGSTOP');
      await node.printed(/is started again: it has not responded/);
      await voters.controller();
    });
    await steady(stage, 'a voter gets an etcd of a distant version', () => wrongEtcd(voters, oldEtcd));
    await stage.step('a drain says what becomes of the quorum', async () => {
      assert.match(await voters.fail('cluster', 'drain', '3'), /2 of 3 voters run: .* no further failure/);
    });
    await stage.step('all nodes lose power, and one does not return', () => powerCut(stage));
    const starving = `the nodes are starved of CPU for ${starvedSeconds} s`;
    await steady(stage, starving, () => starve(voters, starvedSeconds), 1_000 * starvedSeconds);
  };
  await Stage.play(tally, scratch, ['ottla.controller.store=managed'], steps, prepare);
  await Promise.all(proxies.map((proxy) => proxy.kill()));
}
