/**
 * Fills a broker with the traffic of a shop, and saves a screenshot of each page: light, dark and narrow.
 *   node compat-tests/tools/console/screenshots.ts FOLDER [SECONDS OF TRAFFIC]
 */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { asFlags, BROKERS, kafkaAt, post, startOttla } from './served.ts';
import { launchBrowser, NARROW, Visitor, WIDE } from './visitor.ts';

const [folder = '.', seconds = '60'] = process.argv.slice(2);
const configs = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS',
  'broker.session.timeout.ms': '120000',
};
const [ottla, browser] = await Promise.all([
  startOttla('--memory', '--brokers', '3', '--control', '127.0.0.1:0', ...asFlags(configs)),
  launchBrowser(),
]);
const visitor = await Visitor.at(browser, ottla.url);
const { page } = visitor;
const call = (name: string, input: object): Promise<unknown> => post(`${ottla.url}/api/${name}`, input);
const kafka = (clientId: string) => kafkaAt(ottla.printed(BROKERS), clientId);

async function shoot(name: string, path: string, button?: string): Promise<void> {
  await visitor.open(path);
  if (button !== undefined) await visitor.click(button);
  await page.locator('main .card').first().waitFor();
  await page.locator('.skeleton').first().waitFor({ state: 'detached' });
  for (const [variant, size, colorScheme] of [
    ['light', WIDE, 'light'],
    ['dark', WIDE, 'dark'],
    ['narrow', NARROW, 'light'],
  ] as const) {
    await page.setViewportSize(size);
    await page.emulateMedia({ colorScheme });
    await page.screenshot({ path: join(folder, `${name}-${variant}.png`) });
  }
  await page.setViewportSize(WIDE);
  if (button !== undefined) await page.keyboard.press('Escape');
}

await shoot('first-steps', '');
for (const [topic, partitions] of Object.entries({
  orders: 6,
  payments: 3,
  'page-views': 6,
  shipments: 3,
  customers: 3,
}))
  await call('createTopic', {
    topic,
    partitions,
    configs: topic === 'customers' ? { 'cleanup.policy': 'compact' } : {},
  });
const fields = [
  { name: 'order', type: 'long' },
  { name: 'amount', type: 'double' },
  { name: 'currency', type: 'string', default: 'EUR' },
];
for (const count of [2, 3]) {
  const text = JSON.stringify({ type: 'record', name: 'Payment', fields: fields.slice(0, count) });
  await call('registerSchema', { subject: 'payments-value', type: 'AVRO', text, references: [] });
}
await call('setUser', { name: 'billing', mechanism: 'SCRAM-SHA-512', password: 'example' });
const acl = {
  principal: 'User:billing',
  permission: 'allow',
  resourceType: 'Topic',
  resourceName: 'orders',
  pattern: 'literal',
  host: '*',
};
await call('createAcls', { acls: ['Read', 'Describe'].map((operation) => ({ ...acl, operation })) });
await call('setQuota', { entity: { user: 'billing' }, name: 'consumer_byte_rate', value: 2 ** 20 });
await call('addFault', {
  rule: { api: 'OffsetCommit', clientId: 'analytics-1', error: 'COORDINATOR_NOT_AVAILABLE', times: 2 },
});

for (const [groupId, clientId, topic, pauseMs] of [
  ['billing', 'billing-1', 'orders', 0],
  ['billing', 'billing-2', 'orders', 0],
  ['analytics', 'analytics-1', 'page-views', 900],
] as const) {
  const consumer = kafka(clientId).consumer({ groupId, heartbeatInterval: 1_000, maxBytesPerPartition: 20_000 });
  await consumer.subscribe({ topic, fromBeginning: true });
  await consumer.run({ eachBatch: () => sleep(pauseMs) });
}
const producer = kafka('shop').producer();
await producer.connect();
let id = 48_200;
const order = () => ({
  key: `customer-${(++id * 37) % 900}`,
  value: JSON.stringify({
    id,
    status: ['paid', 'created', 'shipped'][id % 3],
    total: ((id * 731) % 20_000) / 100,
    customer: { name: ['Ottla', 'Valli', 'Elli', 'Franz'][id % 4], city: 'Prague' },
    items: [{ sku: `B-${id % 97}`, quantity: 1 + (id % 3) }],
  }),
  headers: { 'trace-id': (id * 2_654_435_761).toString(16), source: 'web' },
});
const send = (topic: string, length: number) => producer.send({ topic, messages: Array.from({ length }, order) });
for (const endMs = Date.now() + Number(seconds) * 1_000; Date.now() < endMs; await sleep(250)) {
  await send('orders', 7);
  await send('page-views', Math.round(70 + 50 * Math.sin(Date.now() / 7_000)));
}
const checkout = kafka('checkout').producer({ transactionalId: 'checkout-7', transactionTimeout: 900_000 });
await checkout.connect();
const aborted = await checkout.transaction();
await aborted.send({ topic: 'orders', messages: [order()] });
await aborted.abort();
await (await checkout.transaction()).send({ topic: 'shipments', messages: [order(), order()] });
await producer.send({ topic: 'orders', messages: [{ key: 'customer-17', value: null }] });
await send('orders', 3);

await shoot('overview', '');
await shoot('records', 'topics/orders');
await visitor.rows('Records').first().click();
await shoot('record', page.url().split('#/')[1] ?? '');
await shoot('produce', page.url().split('#/')[1] ?? '', 'Send again');
await shoot('reset', 'groups/analytics', 'Reset offsets');
await shoot('schema', 'schemas/payments-value?compare=1');
for (const path of [
  'topics',
  'topics/orders/partitions',
  'topics/customers/configs',
  'groups',
  'groups/analytics',
  'groups/billing/members',
  'groups/billing/rebalances',
  'transactions',
  'clients',
  'control',
  'access/acls',
  'topics/orders/consumers',
  'schemas',
  'access/users',
  'access/quotas',
])
  await shoot(path.replaceAll('/', '-'), path);
await browser.close();
await ottla.stop();
process.exit();
