/** The proxy in a broker with a heap of 256 MB, under requests that are each within its limits. */
import { once } from 'node:events';
import { request, type ClientRequest, type IncomingMessage } from 'node:http';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { endAll, ottla, printed } from '../support/command.ts';
import { proxyAt, refusal } from '../support/proxy.ts';
import { eventually } from '../support/until.ts';

const TIMEOUT_MS = 120_000;

let url: string;
let http: ReturnType<typeof proxyAt>;

beforeAll(async () => {
  const flags = 'start --host localhost --port 0 --no-metrics --no-console --schema-registry-port 0 --proxy-port 0';
  const run = ottla([...flags.split(' '), '--memory', '-c', 'message.max.bytes=8000000'], {
    env: { NODE_OPTIONS: '--max-old-space-size=256' },
  });
  url = (await printed(run, /proxy is on (\S+)\n/))[1] ?? '';
  http = proxyAt(url);
});
afterAll(endAll);

const bodyOf = (count: number, record: string, rest = ''): Buffer =>
  Buffer.from(`{${rest}"records":[${Array<string>(count).fill(record).join()}]}`);

test(
  'many senders at once get their offsets or 429',
  async () => {
    const body = bodyOf(10_000, JSON.stringify({ value: { city: 'Utrecht', note: 'n'.repeat(70) } }));
    const answers = await Promise.all(Array.from({ length: 100 }, () => http.produce('logs', body)));
    expect(new Set(answers.map(({ status }) => status))).toEqual(new Set([200, 429]));
    const stored = 10_000 * answers.filter(({ status }) => status === 200).length;
    expect((await http.send('GET /topics/logs/partitions/0/offsets')).body).toMatchObject({ end_offset: stored });
  },
  TIMEOUT_MS,
);

test.each([
  ['records', bodyOf(2_700_000, '{}')],
  ['objects in a value', bodyOf(1, `{"value":[${'{},'.repeat(2_700_000)}0]}`)],
])('a body with more %s than fit into the memory gets 413', async (_, body) => {
  expect(await http.produce('logs', body)).toMatchObject(refusal(413));
});

test(
  'answers that are not read count until their connections close',
  async () => {
    // One record, because an answer with several ends early on a busy machine, and then fits into the buffers of its socket.
    expect((await http.produceValues('large', 'x'.repeat(7_000_000))).body).toMatchObject({ offsets: [{ offset: 0 }] });
    const unread: ClientRequest[] = [];
    let status: number | undefined;
    while (status !== 429 && unread.length < 60) {
      const sent = request(`${url}/topics/large/partitions/0/records?offset=0`, { agent: false }).end();
      unread.push(sent);
      const [response] = (await once(sent, 'response')) as [IncomingMessage];
      status = response.on('error', () => {}).statusCode;
    }
    for (const each of unread) each.destroy();
    expect(status).toBe(429);
    await eventually(async () => expect((await http.produceValues('large', 'x'.repeat(1_000_000))).status).toBe(200));
  },
  TIMEOUT_MS,
);

test(
  'other requests are answered while a large one is encoded',
  async () => {
    const schema = `"value_schema":${JSON.stringify('{"not":{"pattern":"^(?=a)(a+)+$"}}')},`;
    await http.produce('checked', bodyOf(1, '{"value":"b"}', schema), 'jsonschema');
    const state = { isDone: false, answered: 0 };
    const large = http
      .produce('checked', bodyOf(3_000, `{"value":"${'a'.repeat(16)}!"}`, schema), 'jsonschema')
      .finally(() => (state.isDone = true));
    for (; !state.isDone; state.answered++) await http.send('GET /');
    expect((await large).status).toBe(200);
    // A proxy that encodes in one piece answers only a few, while it reads the body and while it writes the records.
    expect(state.answered).toBeGreaterThan(10);
  },
  TIMEOUT_MS,
);
