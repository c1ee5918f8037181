import { deepStrictEqual, ok } from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { eventually } from '../../../test/support/until.ts';
import { repository } from '../../support/brokers.ts';
import { Tally } from '../../support/tally.ts';
import { prometheusPrograms } from '../../support/toolchain.ts';
import { runIncidents } from './alerts.ts';
import { startCluster } from './cluster.ts';
import { RULES, startPrometheus } from './prometheus.ts';
import { startForClients, startForDisks } from './single-nodes.ts';
import { startWithStore } from './store.ts';

interface Dashboard {
  readonly panels: readonly { readonly title: string; readonly targets?: readonly { readonly expr: string }[] }[];
}

const tally = new Tally('monitoring');
const folder = mkdtempSync(join(tmpdir(), 'ottla-monitoring-'));
process.on('exit', () => rmSync(folder, { recursive: true, force: true, maxRetries: 5 }));

const startedMs = performance.now();
const jobs = Object.entries({
  cluster: await startCluster(folder),
  disks: await startForDisks(folder),
  clients: await startForClients(folder),
  store: await startWithStore(folder),
});
const prometheus = await startPrometheus(
  folder,
  Object.fromEntries(jobs.map(([job, { metricsPorts }]) => [job, metricsPorts])),
  (performance.now() - startedMs) / 1_000,
);

await tally.check('each alert has an incident', () => {
  const caused = jobs.flatMap(([, { incidents }]) => incidents.flatMap(({ alerts }) => alerts));
  deepStrictEqual(
    caused.sort(),
    readFileSync(RULES, 'utf8')
      .match(/(?<=- alert: )\w+/g)
      ?.sort(),
  );
});

await tally.check('a group that works off one partition after the other causes no alert', async () => {
  const tests = join(repository, 'compat-tests/manual/monitoring/backlog.yml');
  execFileSync(join(await prometheusPrograms(), 'promtool'), ['test', 'rules', tests]);
});

await Promise.all(jobs.map(([job, { incidents }]) => runIncidents(tally, prometheus, job, incidents)));

await tally.check('each query of the dashboard has data', async () => {
  const { panels } = JSON.parse(readFileSync(join(repository, 'docs/monitoring/dashboard.json'), 'utf8')) as Dashboard;
  for (const { title, targets = [] } of panels)
    for (const { expr } of targets) {
      const query = expr
        .replaceAll('="$job"', '=~".+"')
        .replaceAll('$instance', '.*')
        .replaceAll('$__rate_interval', '5m');
      await eventually(async () => ok((await prometheus.query(query)).length > 0, `${title}: ${query}`), 10_000);
    }
});

tally.close();
// Ends the nodes.
process.exit();
