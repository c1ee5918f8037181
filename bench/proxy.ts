/** Records per second and memory of the HTTP proxy, in a broker and as a command: `node bench/proxy.ts`. Linux only. */
import { spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { Agent, request } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';

const COMMAND = fileURLToPath(new URL('../dist/cli/main.js', import.meta.url));
const SECONDS = 3;
const IDLE_INSTANCES = 1_000;
const VALUE = { text: 'x'.repeat(89) };
const agent = new Agent({ keepAlive: true });

async function start(...flags: string[]) {
  const child = spawn(process.execPath, [COMMAND, ...flags], { stdio: ['ignore', 'pipe', 'inherit'] });
  let output = '';
  const url = await new Promise<string>((found, failed) =>
    child
      .on('exit', () => failed(new Error(output)))
      .stdout.on('data', (chunk) => {
        const [, url] = /proxy is on (\S+)\n/.exec((output += String(chunk))) ?? [];
        if (url !== undefined) found(url);
      }),
  );
  const read = (file: string): string => readFileSync(`/proc/${child.pid}/${file}`, 'utf8');
  return {
    url,
    address: /ready on (\S+),/.exec(output)?.[1] ?? '',
    megabytes: () => Math.round(Number(/VmRSS:\s*(\d+)/.exec(read('status'))?.[1]) / 1024),
    cpuSeconds: () =>
      read('stat')
        .split(' ')
        .slice(13, 15)
        .reduce((sum, ticks) => sum + Number(ticks) / 100, 0),
    stop: () => new Promise((ended) => child.on('exit', ended).kill()),
  };
}

const send = (url: string, body?: string): Promise<string> =>
  new Promise((answered, failed) => {
    const options = {
      agent,
      method: body ? 'POST' : 'GET',
      headers: { 'content-type': 'application/vnd.kafka.json.v2+json' },
    };
    request(
      url,
      options,
      (response) =>
        void text(response).then(
          (all) => ((response.statusCode ?? 500) < 300 ? answered(all) : failed(new Error(all))),
          failed,
        ),
    )
      .on('error', failed)
      .end(body);
  });

async function instance(url: string, group: string, topic: string): Promise<string> {
  const created = await send(`${url}/consumers/${group}`, '{"format":"json","auto.offset.reset":"earliest"}');
  const { base_uri: base } = JSON.parse(created) as { base_uri: string };
  await send(`${base}/subscription`, JSON.stringify({ topics: [topic] }));
  return base;
}

async function measure(proxy: Awaited<ReturnType<typeof start>>, name: string): Promise<void> {
  const { url } = proxy;
  /** Counts the offsets in the answers, until the time is over or an answer has none. */
  async function rate(what: string, clients: number, call: () => Promise<string>): Promise<void> {
    const [startMs, cpu] = [performance.now(), proxy.cpuSeconds()];
    let records = 0;
    const client = async (): Promise<void> => {
      for (let count = 1; count > 0 && performance.now() < startMs + SECONDS * 1000; records += count)
        count = (await call()).match(/"offset":\d/g)?.length ?? 0;
    };
    await Promise.all(Array.from({ length: clients }, client));
    const [perSecond, perCpu] = [(performance.now() - startMs) / 1000, proxy.cpuSeconds() - cpu].map((seconds) =>
      Math.round(records / seconds),
    );
    console.log(`${name}, ${what}: ${perSecond} records/s, ${perCpu} per CPU second, ${proxy.megabytes()} MB`);
  }
  const batch = (count: number): string => JSON.stringify({ records: Array<object>(count).fill({ value: VALUE }) });
  const [one, hundred, stream] = [
    batch(1),
    batch(100),
    JSON.stringify({ value: { type: 'JSON', data: VALUE } }).repeat(1000),
  ];
  await send(`${url}/topics/${name}-idle`, one);
  console.log(`${name}, after one record: ${proxy.megabytes()} MB`);
  const bases: string[] = [];
  for (let group = 0; group < IDLE_INSTANCES; group++)
    bases.push(await instance(url, `${name}-${group}`, `${name}-idle`));
  for (const base of bases) await send(`${base}/records?timeout=10000`);
  const cpu = proxy.cpuSeconds();
  await sleep(10_000);
  console.log(
    `${name}, ${IDLE_INSTANCES} idle instances: ${proxy.megabytes()} MB, ${Math.round(10 * (proxy.cpuSeconds() - cpu))}% of a core`,
  );
  for (const state of ['with them', 'without them']) {
    await rate(`${state}, 1 record a request`, 16, () => send(`${url}/topics/${name}`, one));
    await rate(`${state}, 100 records a request`, 4, () => send(`${url}/topics/${name}`, hundred));
    await rate(`${state}, v3 stream`, 1, () => send(`${url}/v3/clusters/any/topics/${name}/records`, stream));
    const base = await instance(url, `${name}-${state.length}-reader`, name);
    await rate(`${state}, consuming`, 1, () => send(`${base}/records?timeout=500&max_bytes=1000000`));
    for (const each of bases.splice(0)) await fetch(each, { method: 'DELETE' });
  }
}

const folder = mkdtempSync(join(tmpdir(), 'ottla-bench-'));
const broker = await start(
  ...'start --host localhost --port 0 --no-metrics --no-console --no-schema-registry --no-audit-log --log-level warn --proxy-port 0'.split(
    ' ',
  ),
  `--data-dir=${folder}`,
);
try {
  await measure(broker, 'broker');
  const command = await start('proxy', '--port', '0', '-b', broker.address);
  await measure(command, 'command').finally(command.stop);
} finally {
  await broker.stop();
  rmSync(folder, { recursive: true });
}
