import { execFileSync, spawn } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '../../../test/support/until.ts';
import { freePort, repository } from '../../support/brokers.ts';
import { killAtExit } from '../../support/children.ts';
import { prometheusPrograms } from '../../support/toolchain.ts';

export const RULES = join(repository, 'docs/monitoring/alerts.yml');

/** Seconds between scrapes, which is also their time limit: longer on a loaded machine. */
const intervalOf = (startSeconds: number): number => Math.ceil(startSeconds / 10);

/** The same conditions, with seconds instead of minutes. */
const hurried = (rules: string, startSeconds: number): string =>
  rules
    .replaceAll(/for: \d+m/g, 'for: 1s')
    .replace('ottla_failed_sign_ins_total[10m]) > 20', 'ottla_failed_sign_ins_total[10m]) > 0.2')
    .replace('ottla_group_uncommitted_records offset 1m', 'ottla_group_uncommitted_records offset 1s')
    .replaceAll('[10m]', `[${6 * intervalOf(startSeconds)}s]`)
    .replace('process_start_time_seconds < 600', `process_start_time_seconds < ${Math.ceil(12 + 2 * startSeconds)}`);

export interface Prometheus {
  readonly intervalSeconds: number;
  /** The labels of the series that a query returns. Rejects if the query is invalid. */
  query(expression: string): Promise<Readonly<Record<string, string>>[]>;
}

/**
 * Starts Prometheus on 127.0.0.1 until this process exits.
 * @param jobs the ports of the metrics by job
 * @param startSeconds how long the nodes took to start
 */
export async function startPrometheus(
  folder: string,
  jobs: Readonly<Record<string, readonly number[]>>,
  startSeconds: number,
): Promise<Prometheus> {
  const programs = await prometheusPrograms();
  execFileSync(join(programs, 'promtool'), ['check', 'rules', RULES]);
  writeFileSync(join(folder, 'alerts.yml'), hurried(readFileSync(RULES, 'utf8'), startSeconds));
  const config = {
    global: { scrape_interval: `${intervalOf(startSeconds)}s`, evaluation_interval: '500ms' },
    rule_files: ['alerts.yml'],
    scrape_configs: Object.entries(jobs).map(([job, ports]) => ({
      job_name: job,
      static_configs: [{ targets: ports.map((port) => `127.0.0.1:${port}`) }],
    })),
  };
  writeFileSync(join(folder, 'prometheus.yml'), JSON.stringify(config));
  const address = `127.0.0.1:${await freePort()}`;
  const flags = ['--config.file=prometheus.yml', '--storage.tsdb.path=tsdb', `--web.listen-address=${address}`];
  killAtExit(spawn(join(programs, 'prometheus'), flags, { cwd: folder, stdio: 'ignore' })).unref();
  const query: Prometheus['query'] = async (expression) => {
    const response = await fetch(`http://${address}/api/v1/query?query=${encodeURIComponent(expression)}`);
    if (!response.ok) throw new Error(`${expression}: ${await response.text()}`);
    const { data } = (await response.json()) as { data: { result: { metric: Record<string, string> }[] } };
    return data.result.map(({ metric }) => metric);
  };
  await eventually(() => query('up'));
  return { query, intervalSeconds: intervalOf(startSeconds) };
}
