/**
 * Generates docs/reference/configs.md: every config of Apache Kafka 4.4, and whether Ottla implements it.
 *   node scripts/config-coverage.ts           writes the page
 *   node scripts/config-coverage.ts --check   exits with 1 if the page is not up to date
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import {
  brokerConfigs,
  clientMetricsConfigs,
  groupConfigs,
  topicConfigs,
  type ConfigDefinition,
} from '../src/config/index.ts';

const file = fileURLToPath(new URL('../docs/reference/configs.md', import.meta.url));

const scopes = { 'read-only': 'at start', 'per-broker': 'per broker', 'cluster-wide': 'any time' } as const;
const cell = (text: string): string => text.replaceAll('|', '\\|').replaceAll('*', '\\*').replaceAll('<', '&lt;');
const code = (text: string | null): string => (text === null ? '' : text === '' ? 'empty' : `\`${text}\``);

type Table = ReadonlyMap<string, ConfigDefinition>;

const listed = (table: Table): ConfigDefinition[] => [...table.values()].filter(({ internal }) => !internal);

function section(title: string, table: Table, withScope: boolean): string[] {
  const all = listed(table);
  const rows = all.map(({ name, type, defaultValue, scope, supported, doc }) => {
    const changes = withScope ? ` ${scopes[scope]} |` : '';
    return `| \`${name}\` | ${type} | ${code(defaultValue)} |${changes} ${supported ? 'yes' : 'not yet'} | ${cell(doc)} |`;
  });
  return [
    `## ${title}`,
    '',
    `${all.filter(({ supported }) => supported).length} of ${all.length} are supported.`,
    '',
    `| config | type | default |${withScope ? ' changes |' : ''} supported | description |`,
    `| --- | --- | --- |${withScope ? ' --- |' : ''} --- | --- |`,
    ...rows,
    '',
  ];
}

export function configsPage(): string {
  return [
    '# Every config, and whether it is supported',
    '',
    'Generated from the definitions by `npm run docs`. Ottla accepts and validates all configs of Apache',
    'Kafka 4.4, with the same types and defaults. A supported config has the same effect as in Kafka. The others are stored and',
    'returned by DescribeConfigs, but have no effect yet; at start, the log lists those that were set under `no effect yet`.',
    'The column "changes" says when a new value applies: at start, per broker without a restart, or at any time for all brokers.',
    'A single node starts with [a few other defaults](../operating/configuration.md).',
    '',
    '- `sasl.jaas.config` and `sasl.server.callback.handler.class` work with the prefix of a listener and a mechanism. A Java class that',
    '  would decide who may connect stops the start instead of being ignored. [TLS and SASL in detail](security.md#sasl-mechanisms) describes both.',
    '- Ottla also has [configs of its own](../operating/configuration.md#configs-that-apache-kafka-does-not-have), and those of',
    '  [remote storage](../operating/remote-storage.md).',
    '',
    ...section('Broker configs', brokerConfigs, true),
    ...section('Topic configs', topicConfigs, false),
    ...section('Group configs', groupConfigs, false),
    ...section('Client metrics subscriptions', clientMetricsConfigs, false),
  ].join('\n');
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  if (!process.argv.includes('--check')) writeFileSync(file, configsPage());
  else if (readFileSync(file, 'utf8') !== configsPage()) {
    console.error('docs/reference/configs.md is not up to date: npm run docs');
    process.exit(1);
  }
}
