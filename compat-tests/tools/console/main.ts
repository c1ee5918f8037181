import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { Broker } from '../../support/brokers.ts';
import { ConnectWorker } from '../../support/connect-worker.ts';
import { Tally } from '../../support/tally.ts';
import { CHANGE_TASKS } from './change-tasks.ts';
import { MOVING, offlineTask } from './cluster-tasks.ts';
import { CONNECT_DIALOGS, startMockWorker } from './connect-dialogs.ts';
import { connectTasks } from './connect-tasks.ts';
import { deskTasks } from './desk-tasks.ts';
import { DIALOG_TASKS, userDeletionTask } from './dialog-tasks.ts';
import { groupKindsTask } from './group-kinds.ts';
import { ON_CALL_TASKS } from './on-call-tasks.ts';
import { accessibilityTask, accidentsTask, compactionTask, OTTLA_TASKS } from './ottla-tasks.ts';
import { schemaTasks } from './schema-tasks.ts';
import { asFlags, BROKERS, clientAt, CONTROL, kafkaAt, post, REGISTRY, serve, startOttla } from './served.ts';
import { statementTasks } from './statement-tasks.ts';
import { MARKUP, TASKS, type Task } from './tasks.ts';
import { launchBrowser, Visitor } from './visitor.ts';

const { values: options } = parseArgs({
  options: {
    only: { type: 'string', default: '' },
    long: { type: 'boolean', default: false },
    screenshots: { type: 'string' },
  },
});
Visitor.screenshots = options.screenshots;
const tally = new Tally('console');
const browser = await launchBrowser();

const CONFIGS = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS;User:admin',
  'group.initial.rebalance.delay.ms': '0',
  // A busy machine must not fence the brokers.
  'broker.session.timeout.ms': '120000',
  'offsets.topic.num.partitions': '3',
  'transaction.state.log.num.partitions': '3',
};
const CONTROLLED = ['--memory', '--control', '127.0.0.1:0', ...asFlags(CONFIGS)];

async function perform(setup: string, url: string, brokers: string, tasks: readonly Task[]): Promise<void> {
  const visitor = await Visitor.at(browser, url);
  const client = clientAt(brokers);
  for (const [what, run] of tasks) {
    await tally.check(
      `${setup}: ${what}`,
      async () => {
        await run({ visitor, kafka: kafkaAt(brokers, MARKUP), client });
        await visitor.checkPage();
      },
      600_000,
    );
    if ((await visitor.dialog.count()) > 0) await visitor.page.keyboard.press('Escape');
  }
  client.close();
  await visitor.page.context().close();
}

function temporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'ottla-console-'));
  process.on('exit', () => rmSync(folder, { recursive: true }));
  return folder;
}

type Buttons = readonly (readonly [path: string, ...labels: string[]])[];

const BUTTONS: Buttons = [
  ['topics', 'New topic'],
  ['topics/jobs?record=0-0', 'Produce', 'Delete', 'Empty', 'Import', 'Send again'],
  ['topics/jobs/partitions', 'Add partitions', 'Replication factor', 'Move'],
  ['groups/workers', 'Reset', 'Delete'],
  ['schemas', 'New subject'],
  ['access/acls', 'New ACL', 'Delete'],
];

async function seesNoChanges(visitor: Visitor, buttons: Buttons): Promise<void> {
  for (const [path, ...labels] of buttons) {
    await visitor.open(path);
    await visitor.lacks(...labels);
  }
}

async function oneBroker(setup: string): Promise<void> {
  const ottla = await startOttla(...CONTROLLED);
  const brokers = ottla.printed(BROKERS);
  await perform(setup, ottla.url, brokers, [
    [
      'an empty broker shows how to send the first record',
      async ({ visitor }) => {
        await visitor.open('');
        await visitor.sees(`ottla produce greetings -b ${brokers}`);
        await visitor.checkAccessibility();
      },
    ],
    ...TASKS,
    ...OTTLA_TASKS,
    accessibilityTask(options.long),
    compactionTask(ottla.printed(CONTROL)),
    [
      'says when the broker is gone',
      async ({ visitor }) => {
        await ottla.stop();
        await visitor.sees('No broker answers.');
      },
    ],
  ]);
}

async function threeBrokers(setup: string): Promise<void> {
  const ottla = await startOttla(...CONTROLLED, '--brokers', '3');
  const brokers = ottla.printed(BROKERS);
  // Over sockets, where a killed broker refuses connections.
  const served = await serve('console', '--port', '0', '-b', brokers, '--schema-registry', ottla.printed(REGISTRY));
  const kill: Task = [
    'shows the killed broker and the partitions that lack it',
    async ({ visitor, kafka }) => {
      // The internal topics need all three brokers.
      const producer = kafka.producer({ transactionalId: 'first' });
      const admin = kafka.admin();
      await Promise.all([producer.connect(), admin.connect()]);
      await admin.describeGroups(['first']);
      await Promise.all([producer.disconnect(), admin.disconnect()]);
      await post(`${served.url}/api/setCompatibility`, { subject: 'first', level: 'NONE' });
      await post(`${served.url}/api/createTopic`, { topic: 'replicated', replicas: 3, configs: {} });
      await visitor.open('');
      await visitor.sees('Healthy');
      await post(`${ottla.printed(CONTROL)}/broker/kill`, { nodeId: 1 });
      await visitor.seesRow('Brokers', 'Broker 1', 'Down');
      await visitor.seesRow('Partitions that need attention', 'replicated-0', '1 out of sync');
      await post(`${served.url}/api/confirm`, await post(`${served.url}/api/planDeleteTopic`, { topic: 'replicated' }));
    },
  ];
  await perform(setup, served.url, brokers, [
    kill,
    ...(options.long ? TASKS : []),
    accidentsTask(ottla.printed(CONTROL), [2, 3]),
  ]);
  await Promise.all([served.stop(), ottla.stop()]);
}

async function onCall(setup: string): Promise<void> {
  const ottla = await startOttla(...CONTROLLED);
  await perform(setup, ottla.url, ottla.printed(BROKERS), ON_CALL_TASKS);
  const served = await serve(
    'console',
    '--port',
    '0',
    '-b',
    ottla.printed(BROKERS),
    '--schema-registry',
    ottla.printed(REGISTRY),
    '--read-only',
  );
  const task: Task = [
    'has no button that changes something, and its server refuses',
    async ({ visitor }) => {
      await seesNoChanges(visitor, [
        ...BUTTONS,
        ['topics/sales.DLT', 'Send back'],
        ['schemas/sales-value', 'New version', 'Delete'],
      ]);
      await visitor.sees('Read-only');
      const plan = await post(`${served.url}/api/planDeleteTopic`, { topic: 'jobs' });
      await assert.rejects(post(`${served.url}/api/confirm`, plan), /read-only/);
    },
  ];
  await perform(`${setup}, read-only`, served.url, ottla.printed(BROKERS), [task]);
  await Promise.all([served.stop(), ottla.stop()]);
}

async function changes(setup: string): Promise<void> {
  const ottla = await startOttla(...CONTROLLED);
  await perform(setup, ottla.url, ottla.printed(BROKERS), [
    ...DIALOG_TASKS,
    ...CHANGE_TASKS,
    ...statementTasks({ console: ottla.url, registry: ottla.printed(REGISTRY) }),
  ]);
  await ottla.stop();
}

async function schemas(setup: string): Promise<void> {
  const ottla = await startOttla('--memory');
  await perform(setup, ottla.url, ottla.printed(BROKERS), schemaTasks(ottla.url));
  await ottla.stop();
}

async function desk(setup: string): Promise<void> {
  const ottla = await startOttla(...CONTROLLED, '--config', 'group.min.session.timeout.ms=1000');
  await perform(setup, ottla.url, ottla.printed(BROKERS), deskTasks(ottla.url));
  await ottla.stop();
}

async function operating(setup: string): Promise<void> {
  const ottla = await startOttla(...CONTROLLED, '--brokers', '3');
  await perform(setup, ottla.url, ottla.printed(BROKERS), [MOVING, offlineTask(ottla.printed(CONTROL), 3)]);
  await ottla.stop();
}

async function mockWorker(setup: string): Promise<void> {
  const ottla = await startOttla('--memory');
  const address = ottla.printed(BROKERS);
  const served = await serve('console', '--port', '0', '-b', address, '--connect', await startMockWorker());
  await perform(setup, served.url, address, CONNECT_DIALOGS);
  await Promise.all([served.stop(), ottla.stop()]);
}

async function kafkaConnect(setup: string): Promise<void> {
  const folder = temporaryFolder();
  const ottla = await startOttla('--memory');
  const address = ottla.printed(BROKERS);
  const worker = await ConnectWorker.start('worker', {
    address,
    folder,
    converter: 'org.apache.kafka.connect.storage.StringConverter',
  });
  const served = await serve('console', '--port', '0', '-b', address, '--connect', worker.url);
  await perform(setup, served.url, address, connectTasks(worker, folder));
  await Promise.all([worker.kill(), served.stop(), ottla.stop()]);
}

async function apacheKafka(setup: string): Promise<void> {
  const configs = {
    ...CONFIGS,
    'share.coordinator.state.topic.num.partitions': '1',
    'share.coordinator.state.topic.replication.factor': '1',
    'share.coordinator.state.topic.min.isr': '1',
    'group.streams.initial.rebalance.delay.ms': '0',
  };
  const [apache, registry] = await Promise.all([Broker.start('apache', configs), startOttla('--memory')]);
  const served = await serve(
    'console',
    '--port',
    '0',
    '-b',
    apache.address,
    '--schema-registry',
    registry.printed(REGISTRY),
  );
  await perform(setup, served.url, apache.address, [
    ...TASKS,
    groupKindsTask(apache.address),
    ...(options.long ? [...ON_CALL_TASKS, ...CHANGE_TASKS] : []),
  ]);
  await Promise.all([served.stop(), registry.stop(), apache.dispose()]);
}

async function groupKinds(setup: string): Promise<void> {
  const ottla = await startOttla(...CONTROLLED);
  const brokers = ottla.printed(BROKERS);
  await perform(setup, ottla.url, brokers, [...TASKS, groupKindsTask(brokers)]);
  await ottla.stop();
}

async function fewRights(setup: string): Promise<void> {
  const folder = temporaryFolder();
  const contents = {
    records: { jobs: ['for everybody'], salaries: ['secret'] },
    groups: { workers: { jobs: 0 }, payroll: { salaries: 0 } },
    users: { reader: ' pass"word ', successor: 'secret', keeper: 'secret', leaver: 'secret' },
    acls: [
      { principal: 'reader', operations: ['Read'], topic: 'jobs' },
      { principal: 'reader', operations: ['Describe'], group: 'workers' },
      { principal: 'keeper', operations: ['Alter'], cluster: true },
    ],
  };
  writeFileSync(join(folder, 'contents.json'), JSON.stringify(contents));
  const ottla = await startOttla(
    '--memory',
    '--secure',
    folder,
    '--contents',
    join(folder, 'contents.json'),
    ...asFlags(CONFIGS),
  );
  const served = await serve('console', '--port', '0', '--sign-in', '-F', join(folder, 'client.properties'));
  const task: Task = [
    'signs in, sees and does only what the ACLs allow, and signs out in all tabs',
    async ({ visitor }) => {
      const main = visitor.page.locator('main');
      await visitor.open('topics');
      await visitor.fill({ User: 'reader', Password: 'wrong' }, main);
      await visitor.click('Sign in');
      await visitor.sees('the password is wrong');
      await visitor.checkAccessibility();
      await visitor.fill({ Password: contents.users.reader }, main);
      await visitor.click('Sign in');
      await visitor.seesOnly('Topics', 'jobs');
      await visitor.sees('Topics that no ACL lets you describe are left out');
      await visitor.open('topics/jobs');
      await visitor.sees('for everybody');
      await seesNoChanges(visitor, BUTTONS);
      for (const [path, text] of Object.entries({
        '': 'Health unknown',
        groups: 'Groups that no ACL lets you describe are left out',
        transactions: 'No open transactions are visible, but some can exist',
        schemas: 'No subjects are visible',
      })) {
        await visitor.open(path);
        await visitor.sees(text);
        await visitor.shoot(`few-rights-${path}`);
      }
      for (const path of ['topics/salaries', 'access/users', 'topics/jobs/configs']) {
        await visitor.open(path);
        await visitor.page.reload();
        await visitor.sees('Access denied');
      }
      const secondTab = await visitor.page.context().newPage();
      await secondTab.goto(visitor.page.url());
      await visitor.sees('reader', secondTab.locator('.account'));
      await visitor.click('Sign out');
      await visitor.sees('Use your Kafka account');
      await visitor.fill({ User: 'successor', Password: contents.users.successor }, main);
      await visitor.click('Sign in');
      await visitor.sees('successor', secondTab.locator('.account'));
    },
  ];
  await perform(`${setup}, ottla start`, ottla.url, ottla.printed(BROKERS), [task]);
  await perform(setup, ottla.url, ottla.printed(BROKERS), [
    userDeletionTask(ottla.url, { User: 'keeper', Password: 'secret' }, { User: 'leaver', Password: 'secret' }),
  ]);
  await perform(`${setup}, ottla console`, served.url, ottla.printed(BROKERS), [task]);
  await Promise.all([served.stop(), ottla.stop()]);
}

/** These need a JVM. They run with `--long`, or if `--only` names them. */
const WITH_JAVA = { 'Apache Kafka': apacheKafka, 'Kafka Connect': kafkaConnect, 'group kinds': groupKinds };
const LANES = [
  { 'one broker': oneBroker, 'few rights': fewRights, changes },
  {
    'three brokers': threeBrokers,
    operating,
    schemas,
    desk,
    'on call': onCall,
    'mock worker': mockWorker,
    ...((options.long || options.only !== '') && WITH_JAVA),
  },
];
await Promise.all(
  LANES.map(async (setups) => {
    for (const [name, run] of Object.entries(setups))
      if (options.only.split(',').some((part) => name.includes(part)))
        await run(name).catch((error: unknown) => tally.fail(name, error));
  }),
);
await browser.close();
tally.close();
process.exit();
