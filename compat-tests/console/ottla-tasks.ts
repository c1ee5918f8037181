/** What only the console of Ottla shows, and the checks of the page itself. They follow the tasks of every cluster. */
import assert from 'node:assert/strict';
import { groupPath, MARKUP, type Task } from './tasks.ts';
import { NARROW, WIDE } from './visitor.ts';

const PAGES = [
  '',
  'topics',
  'topics/orders?record=1-30',
  'topics/orders/partitions',
  'topics/orders/configs',
  'groups',
  groupPath,
  `${groupPath}/rebalances`,
  'transactions',
  'schemas/payments?compare=1',
  'clients',
  'access/acls',
  'control',
];
const DIALOGS = [
  ['topics/orders', 'Produce'],
  [groupPath, 'Reset offsets'],
  ['access/acls', 'New ACL'],
] as const;

export const OTTLA_TASKS: readonly Task[] = [
  [
    'explains the rebalances of a group',
    async ({ visitor }) => {
      await visitor.open(`${groupPath}/rebalances`);
      await visitor.sees(/^Member <img.* joined$/);
      await visitor.sees(/^Member <img.* left$/);
    },
  ],
  [
    'adds a fault, shows it in the requests and as the last error of the client, and advances the clock',
    async ({ visitor, kafka }) => {
      await visitor.open('control?errors=1&q=Produce');
      await visitor.click('New fault');
      await visitor.fill({ API: 'Produce', 'Answer with the error': 'MESSAGE_TOO_LARGE' });
      await visitor.submit('Added the fault.');
      const producer = kafka.producer();
      await producer.connect();
      await assert.rejects(producer.send({ topic: 'orders', messages: [{ value: 'a' }] }));
      await visitor.seesRow('Requests', MARKUP, 'MESSAGE_TOO_LARGE');
      await visitor.click('Remove the fault');
      await visitor.sees('No faults are active');
      await visitor.click('Advance');
      await visitor.sees('1 h ahead');
      await visitor.open('clients');
      await visitor.seesRow('Clients', MARKUP, 'MESSAGE_TOO_LARGE');
      await producer.disconnect();
    },
  ],
  [
    'works with the keyboard alone',
    async ({ visitor }) => {
      const { keyboard } = visitor.page;
      await keyboard.press('Control+k');
      await keyboard.type('orders');
      await visitor.sees('orders', visitor.dialog);
      await keyboard.press('Enter');
      await visitor.seesRow('Records', 'order 89.');
      await keyboard.press('/');
      await keyboard.press('ArrowDown');
      await keyboard.press('Enter');
      await visitor.sees('Partition 1, offset 32');
      await keyboard.press('ArrowDown');
      await visitor.sees('Partition 1, offset 31');
      await keyboard.press('Escape');
      await visitor.page.getByLabel('Record', { exact: true }).waitFor({ state: 'detached' });
    },
  ],
  [
    'axe finds nothing serious, wide and light or narrow and dark, and a narrow page does not scroll sideways',
    async ({ visitor }) => {
      const { page } = visitor;
      for (const [path, button] of [...PAGES.map((path) => [path] as const), ...DIALOGS]) {
        await visitor.open(path);
        if (button !== undefined) await visitor.click(button);
        await page.locator('main .card').first().waitFor();
        await page.locator('.skeleton').first().waitFor({ state: 'detached' });
        for (const [size, colorScheme] of [
          [NARROW, 'dark'],
          [WIDE, 'light'],
        ] as const) {
          await page.setViewportSize(size);
          await page.emulateMedia({ colorScheme });
          await visitor.checkAccessibility();
          const overflow =
            '[...document.querySelectorAll("html, main")].some((each) => each.scrollWidth > each.clientWidth)';
          assert.equal(await page.evaluate(overflow), false, path);
        }
        await visitor.checkPage();
      }
    },
  ],
];
