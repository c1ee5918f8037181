import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, test } from '@jest/globals';
import { configsPage } from '../../scripts/config-coverage.ts';
import {
  brokerConfigs,
  clientMetricsConfigs,
  groupConfigs,
  topicConfigs,
  topicSynonyms,
  type TopicConfigName,
} from '../../src/config/index.ts';

test('docs/reference/configs.md is up to date', () => {
  expect(readFileSync(new URL('../../docs/reference/configs.md', import.meta.url), 'utf8')).toBe(configsPage());
});

/** Names of configs that code outside of their definitions reads. */
const used = new Set(
  readdirSync(fileURLToPath(new URL('../../src', import.meta.url)), { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.ts') && !path.endsWith('.test.ts') && !path.endsWith('-fixture.ts'))
    .filter(
      (path) =>
        !path.startsWith('config/') ||
        /^config\/(effective\/(listeners|client-metrics-config)|sources\/config-providers)[.]ts$/.test(path),
    )
    .map((path) => readFileSync(new URL(`../../src/${path}`, import.meta.url), 'utf8'))
    .flatMap((text) => [
      ...text.matchAll(/(?:(?:get|ofListener|valueOf|outgoing)\(\s*(?:[\w.()]+, )?|const name = )'([a-z0-9.]+)'/g),
      ...text.matchAll(/(?:const \w+ = |credential\()'(sasl\.[a-z.]+)'/g),
    ])
    .map(([, name]) => name),
);
// Only clients read it under this name. On a broker, it needs the prefix of a listener and a mechanism.
used.delete('sasl.jaas.config');
// The rules of `config` read these, or the code builds their names.
for (const name of [
  'remote.log.delete.on.disable',
  ...['audience', 'issuer'].map((claim) => `sasl.oauthbearer.allow.unverified.${claim}`),
  'remote.log.storage.system.enable',
  ...['class.name', 'class.path', 'impl.prefix'].map((end) => `remote.log.storage.manager.${end}`),
  ...['max.bytes.per.second', 'quota.window.num', 'quota.window.size.seconds'].flatMap((end) =>
    ['copy', 'fetch'].map((work) => `remote.log.manager.${work}.${end}`),
  ),
])
  used.add(name);
/** Configs that are only read through another config, as its default or limit. */
const fallbacks: Readonly<Record<string, string>> = {
  'broker.id': 'node.id',
  'log.dir': 'log.dirs',
  'log.retention.hours': 'log.retention.ms',
  'log.retention.minutes': 'log.retention.ms',
  'log.roll.hours': 'log.roll.ms',
  'log.roll.jitter.hours': 'log.roll.jitter.ms',
  ...Object.fromEntries(
    ['session.timeout.ms', 'heartbeat.interval.ms', 'assignment.interval.ms'].flatMap((name) =>
      ['min', 'max'].map((bound) => [`group.consumer.${bound}.${name}`, `group.consumer.${name}`]),
    ),
  ),
  ...Object.fromEntries(
    [...groupConfigs.keys()]
      .filter((name) => name.startsWith('streams.'))
      .flatMap((name) =>
        ['', 'min.', 'max.'].map((bound) => [`group.streams.${bound}${name.replace('streams.', '')}`, name]),
      ),
  ),
  ...Object.fromEntries(
    [...groupConfigs.keys()]
      .filter((name) => name.startsWith('share.'))
      .flatMap((name) =>
        ['', 'min.', 'max.'].map((bound) => [`group.share.${bound}${name.replace('share.', '')}`, name]),
      ),
  ),
  'group.streams.max.standby.replicas': 'streams.num.standby.replicas',
};
test('exactly the configs that the code reads are marked as supported', () => {
  for (const { name, supported } of topicConfigs.values()) expect([name, supported]).toEqual([name, used.has(name)]);
  for (const { name, supported } of groupConfigs.values()) expect([name, supported]).toEqual([name, used.has(name)]);
  for (const { name, supported } of clientMetricsConfigs.values())
    expect([name, supported]).toEqual([name, used.has(name)]);
  const throughTopics = new Set(
    [...topicConfigs.values()]
      .filter(({ supported }) => supported)
      .map(({ name }) => topicSynonyms[name as TopicConfigName] as string | undefined),
  );
  const isUsed = (name: string): boolean => used.has(name) || throughTopics.has(name);
  const expected = [...brokerConfigs.keys()].filter((name) => isUsed(name) || isUsed(fallbacks[name] ?? name));
  const claimed = [...brokerConfigs.values()].filter(({ supported }) => supported).map(({ name }) => name);
  expect(claimed).toEqual(expected);
});
