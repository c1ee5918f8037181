import assert from 'node:assert/strict';
import { FIRST_MS, untilProgress, verify } from '../cluster/checks.ts';
import { Clients } from '../cluster/clients.ts';
import type { Tally } from '../../support/tally.ts';
import { Voters } from './voters.ts';

const STEP_MS = 400_000;

/** A cluster with the Java clients of the suite `cluster`, which write, copy in transactions, and read. */
export class Stage {
  readonly voters: Voters;
  readonly clients: Clients;
  readonly #tally: Tally;
  /** The topics whose creation was acknowledged. */
  readonly #topics: string[] = [];

  private constructor(tally: Tally, voters: Voters, clients: Clients) {
    this.#tally = tally;
    this.voters = voters;
    this.clients = clients;
  }

  /** Runs the steps on a new cluster, and then verifies its records and topics. Prints the logs after a failure. */
  static async play(
    tally: Tally,
    scratch: string,
    configs: readonly string[],
    steps: (stage: Stage) => Promise<void>,
    prepare?: (voters: Voters) => Promise<void>,
  ): Promise<void> {
    const voters = await Voters.create(scratch, configs);
    let clients: Clients | undefined;
    try {
      await prepare?.(voters);
      await voters.start();
      clients = await Clients.start(voters.addresses, voters.clientConfigs());
      await clients.run('create');
      await untilProgress(clients, 'at the start', FIRST_MS);
      const stage = new Stage(tally, voters, clients);
      await steps(stage);
      await stage.step('every acknowledged topic exists', async () => {
        const listed = (await voters.run('topics', 'list')).split(/\s+/);
        assert.deepEqual(
          stage.#topics.filter((topic) => !listed.includes(topic)),
          [],
        );
      });
      await verify(tally, voters, clients);
    } catch (error) {
      tally.fail('the remaining steps', error);
      for (const { name, allOutput } of voters.nodes) console.log(`   ${name}: ${allOutput.slice(-6000)}`);
    } finally {
      clients?.kill();
      await voters.dispose();
    }
  }

  /** Throws after a failure, because later steps need a whole cluster. */
  async step(what: string, run: () => Promise<void>, extraMs = 0): Promise<void> {
    const startedMs = performance.now();
    assert.ok(await this.#tally.check(what, run, STEP_MS + extraMs), 'they are skipped');
    console.log(`   ${Math.round((performance.now() - startedMs) / 1000)} s`);
  }

  /** Records flow, and a controller creates a topic. */
  async assertWorks(when: string): Promise<void> {
    await untilProgress(this.clients, when, FIRST_MS);
    const topic = `topic-${this.#topics.length}`;
    await this.voters.run('topics', 'create', topic, '--replication-factor', '2', '--if-not-exists', '--timeout', '2m');
    this.#topics.push(topic);
  }

  /** Waits until all replicas are in sync, and lets each broker lead again, so that records missing from it would be lost. */
  async settle(): Promise<void> {
    await this.clients.run('settle');
    await this.clients.run('elect');
    await untilProgress(this.clients, 'in the whole cluster', FIRST_MS);
  }
}
