/**
 * Runs one instance of a service, and keeps what a report can be checked against in the file SERVICE_LOG: its start, output, signals, pauses and
 * exit code, the outages of the registry, and what the control API says of the brokers' requests and topics. It shares no code with the hunt.
 */
import { spawn, spawnSync } from 'node:child_process';
import { appendFileSync } from 'node:fs';
import { connect } from 'node:net';
import { constants } from 'node:os';
import { createInterface } from 'node:readline';
import { stripVTControlCharacters } from 'node:util';

/** The brokers keep only their last 1,000 requests, and aiokafka sends that many in a second while a leader is missing. */
const SAVE_MS = 500;
const AFTER_SIGTERM_MS = 2_000;
/** How often it checks that it runs, and that the registry can be reached. */
const PROBE_MS = 250;

const { SERVICE_LOG, OTTLA_CONTROL_URL: cluster, RESULTS_COMMAND, FORMAT = 'JSON', SCHEMA_REGISTRY_URL } = process.env;
const note = (entry) => appendFileSync(SERVICE_LOG, `${JSON.stringify({ atMs: Date.now(), ...entry })}\n`);
const ask = (operation, body) =>
  fetch(`${cluster}/${operation}`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(body),
  }).then((response) => response.json());

const saved = new Set();
const topics = new Set();

async function saveRequests() {
  const counts = new Map();
  for (const request of (await ask('requests', {})).requests) {
    const name = `${request.at} ${request.nodeId} ${request.connection} ${request.api}`;
    counts.set(name, (counts.get(name) ?? 0) + 1);
    const id = `${name} ${counts.get(name)}`;
    if (request.api === 'Metadata') for (const topic of request.answer?.topics ?? []) topics.add(topic.name);
    if (!saved.has(id)) note({ cluster, id, request });
    if (request.answer !== undefined) saved.add(id);
  }
}

async function saveAll() {
  await saveRequests();
  for (const topic of topics) note({ cluster, topic, records: (await ask('records', { topic })).records ?? [] });
  if (RESULTS_COMMAND) note({ cluster, lines: String(spawnSync('sh', ['-c', RESULTS_COMMAND]).stdout).split('\n') });
}

const [program, ...args] = process.argv.slice(2);
const instance = { cluster, pid: process.pid };
note({ ...instance, atMs: performance.timeOrigin, hasStarted: true });
const child = spawn(program, args, { stdio: ['ignore', 'pipe', 'pipe'] });
for (const input of [child.stdout, child.stderr])
  createInterface({ input }).on('line', (printed) => {
    note({ ...instance, printed: stripVTControlCharacters(printed) });
    console.log(printed);
  });
setInterval(() => saveRequests().catch(() => {}), SAVE_MS);
let probedMs = Date.now();
setInterval(() => {
  if (Date.now() - probedMs > 2 * PROBE_MS) note({ ...instance, pausedMs: probedMs });
  probedMs = Date.now();
  // A connection would make the hunt think that a service without schemas uses the registry.
  if (FORMAT === 'JSON') return;
  const { hostname, port } = new URL(SCHEMA_REGISTRY_URL);
  const socket = connect(Number(port), hostname, () => socket.destroy());
  socket.on('error', () => note({ cluster, isRegistryAway: true }));
}, PROBE_MS);
process.on('SIGTERM', () => note({ ...instance, hasSigterm: true }));
// The service gets the signal too, and may outlast the time that it has to stop. The pause keeps the brokers free for its last requests.
process.on('SIGTERM', () => setTimeout(() => saveAll().catch(() => {}), AFTER_SIGTERM_MS));
child.on('close', (code, signal) => {
  const exitCode = code ?? 128 + constants.signals[signal];
  note({ ...instance, exitCode });
  void saveAll().finally(() => process.exit(exitCode));
});
