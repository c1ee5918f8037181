import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { Broker, repository, type BrokerKind } from '../../support/brokers.ts';
import { raceBehind } from '../../support/races.ts';
import { Tally } from '../../support/tally.ts';
import { connectAdmin, restartAndWait, untilCoordinatorsAreReady } from '../../support/topics.ts';
import { isFor, type Behaviour } from './behaviour.ts';
import type { Client, Verbs } from './client.ts';
import { apacheToolsClient } from './clients/apache-tools.ts';
import { franzClient, oldSaramaClient, saramaClient } from './clients/go.ts';
import { javaClient } from './clients/java.ts';
import { confluentJavascriptClient, platformaticClient } from './clients/javascript.ts';
import { kafkajsClient } from './clients/kafkajs.ts';
import { kcatClient } from './clients/kcat.ts';
import { pythonClient } from './clients/python.ts';
import { rustClient } from './clients/rust.ts';
import { adminBehaviours } from './lists/admin.ts';
import { consumeBehaviours } from './lists/consume.ts';
import { consumerGroupBehaviours } from './lists/consumer-groups.ts';
import { errorBehaviours } from './lists/errors.ts';
import { failureBehaviours } from './lists/failures.ts';
import { groupBehaviours } from './lists/groups.ts';
import { offsetBehaviours } from './lists/offsets.ts';
import { produceBehaviours } from './lists/produce.ts';
import { restartBehaviours } from './lists/restart.ts';
import { topicBehaviours } from './lists/topics.ts';
import { transactionBehaviours } from './lists/transactions.ts';
import { withWaits, stageFor, type Stage } from './stage.ts';

const usage = `usage: behaviours/run [--broker ottla|apache|both] [--client NAME]... [--long] [--only PATTERN] [--table] [--versions]`;

const clients: Readonly<Record<string, (address: string) => Promise<Client>>> = {
  kafkajs: kafkajsClient,
  java: (address) => javaClient('4.4', address),
  'java-4.3': (address) => javaClient('4.3', address),
  'java-3.6': (address) => javaClient('3.6', address),
  'java-2.8': (address) => javaClient('2.8', address),
  platformatic: platformaticClient,
  'confluent-javascript': confluentJavascriptClient,
  'apache-tools': apacheToolsClient,
  kcat: kcatClient,
  python: pythonClient,
  'franz-go': franzClient,
  sarama: saramaClient,
  'sarama-2.1': oldSaramaClient,
  rust: rustClient,
};

/** Other versions and bindings of the remaining clients, and one that takes minutes to compile. They run with `--long`, or by name. */
const FURTHER_CLIENTS = ['java-4.3', 'java-3.6', 'apache-tools', 'confluent-javascript', 'kcat', 'sarama', 'rust'];

const behaviours: readonly Behaviour[] = [
  ...produceBehaviours,
  ...consumeBehaviours,
  ...groupBehaviours,
  ...consumerGroupBehaviours,
  ...offsetBehaviours,
  ...topicBehaviours,
  ...adminBehaviours,
  ...errorBehaviours,
  ...failureBehaviours,
  ...transactionBehaviours,
  ...restartBehaviours,
];

const clientsPage = readFileSync(join(repository, 'docs/reference/clients.md'), 'utf8').replace(/ +/g, ' ');

/** After that many failures in a row, the other behaviours of a client fail without running, which would take a timeout each. */
const maxFailuresInARow = 8;

/** Time limit for a behaviour after a restart of the broker. Clients pause before they reconnect. */
const afterRestartLimitMs = 90_000;

/** Runs the behaviours with one client and one broker: first all, then the second parts of those that continue after a restart. */
class ClientRun {
  private readonly client: Client;
  private readonly tally: Tally;
  private readonly stage: Stage;
  private readonly broker: BrokerKind;
  /** Behaviours that continue after the restart, with the results of their first parts. */
  private readonly waiting: { behaviour: Behaviour; result: unknown }[] = [];

  constructor(client: Client, tally: Tally, stage: Stage, broker: BrokerKind) {
    this.client = client;
    this.tally = tally;
    this.stage = stage;
    this.broker = broker;
  }

  async run(selected: readonly Behaviour[]): Promise<void> {
    let failuresInARow = 0;
    for (const behaviour of selected.filter((each) => isFor(each, this.client))) {
      const what = `${this.client.name} ${behaviour.name}`;
      if (failuresInARow === maxFailuresInARow)
        this.tally.fail(what, `skipped after ${maxFailuresInARow} failures in a row`);
      else if (await this.runOne(behaviour, what)) failuresInARow = 0;
      else failuresInARow++;
    }
  }

  /** Runs the second parts of behaviours. */
  async runAfterRestart(): Promise<void> {
    for (const { behaviour, result } of this.waiting) {
      const what = `${this.client.name} ${behaviour.name}`;
      await this.tally.check(what, async () => behaviour.afterRestart?.(this.verbs, result), afterRestartLimitMs);
    }
  }

  close(): Promise<void> {
    return this.client.close();
  }

  /** Returns whether the behaviour has succeeded so far. */
  private async runOne(behaviour: Behaviour, what: string): Promise<boolean> {
    if (behaviour.afterRestart === undefined) {
      return this.tally.check(what, async () => void (await this.attempt(behaviour, what)), 120_000);
    }
    try {
      this.waiting.push({ behaviour, result: await this.attempt(behaviour, what) });
      return true;
    } catch (error) {
      this.tally.fail(what, error);
      return false;
    }
  }

  private async attempt(behaviour: Behaviour, what: string): Promise<unknown> {
    try {
      return await behaviour.run(this.verbs, this.stage);
    } catch (error) {
      const race = raceBehind(this.broker, behaviour.name, error);
      if (race === undefined) throw error;
      console.log(`UNSTEADY ${what}: ${String(error).split('\n', 1)[0]} (${race})`);
      return behaviour.run(this.verbs, this.stage);
    }
  }

  /** All verbs. `isFor` has checked that the client implements those of the behaviour. */
  private get verbs(): Verbs {
    return this.client.verbs as Verbs;
  }
}

async function runOn(kind: BrokerKind, names: readonly string[], selected: readonly Behaviour[]): Promise<void> {
  const tally = new Tally(`behaviours(${kind})`);
  let broker: Broker | undefined;
  try {
    const started = (broker = await Broker.start(kind));
    const admin = connectAdmin(started.address);
    await admin.connect();
    const connection = { admin, address: started.address };
    if (kind === 'apache') await untilCoordinatorsAreReady(connection);
    const runs = await Promise.all(
      names.map(async (name) => {
        try {
          const client = await clients[name]?.(started.address);
          if (client === undefined) return [];
          if (client.version !== undefined) {
            const says = `docs/reference/clients.md says that ${client.version} is tested`;
            await tally.check(says, () => assert.ok(clientsPage.includes(`| ${client.version} |`), client.version));
          }
          const waits = kind === 'apache';
          const verbs = waits ? withWaits(client.verbs, connection) : client.verbs;
          return [new ClientRun({ ...client, verbs }, tally, stageFor(client, connection, waits), kind)];
        } catch (error) {
          tally.fail(`${name} can start`, error);
          return [];
        }
      }),
    ).then((all) => all.flat());
    await Promise.all(runs.map((each) => each.run(selected)));
    // Longer than the request timeout of the steady producers, so that they send batches again.
    await started.suspend(5_000);
    if (kind === 'apache') await restartAndWait(connection, () => started.restart());
    else await started.restart();
    await Promise.all(runs.map((each) => each.runAfterRestart()));
    await Promise.all(runs.map((each) => each.close().catch((error: unknown) => tally.fail('a client closes', error))));
    if ((await started.down()) !== (kind === 'ottla' ? 0 : 143))
      tally.fail(`${kind} stops cleanly`, started.lastOutput.slice(-500));
  } catch (error) {
    tally.fail(`${kind} runs`, error);
  } finally {
    await broker?.dispose();
  }
  tally.close();
}

/** Returns all clients. They connect when they are created, so this starts a broker. */
async function everyClient(): Promise<Client[]> {
  const broker = await Broker.start('ottla');
  return Promise.all(Object.values(clients).map((make) => make(broker.address)));
}

async function printVersions(): Promise<void> {
  for (const { name, version } of await everyClient()) console.log(`${name}: ${version}`);
}

async function printTable(): Promise<void> {
  const all = await everyClient();
  console.log(`| behaviour | ${all.map(({ name }) => name).join(' | ')} |\n| --- |${' --- |'.repeat(all.length)}`);
  for (const behaviour of behaviours) {
    console.log(`| ${behaviour.name} | ${all.map((client) => (isFor(behaviour, client) ? 'x' : '')).join(' | ')} |`);
  }
}

const { values: options } = parseArgs({
  options: {
    broker: { type: 'string', default: 'ottla' },
    client: { type: 'string', multiple: true },
    long: { type: 'boolean', default: false },
    only: { type: 'string', default: '' },
    table: { type: 'boolean', default: false },
    versions: { type: 'boolean', default: false },
  },
});
const kinds = ({ ottla: ['ottla'], apache: ['apache'], both: ['apache', 'ottla'] } as const)[options.broker];
const chosen = options.client ?? Object.keys(clients).filter((name) => options.long || !FURTHER_CLIENTS.includes(name));
const unknown = chosen.find((name) => !(name in clients));
if (kinds === undefined || unknown !== undefined) {
  console.error(usage);
  process.exit(2);
}
if (options.table) {
  await printTable();
} else if (options.versions) {
  await printVersions();
} else {
  const pattern = new RegExp(options.only, 'i');
  const selected = behaviours.filter(({ name }) => pattern.test(name));
  for (const kind of kinds) await runOn(kind, chosen, selected);
}
process.exit();
