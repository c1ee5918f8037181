/** Compares a cluster with the property `cluster` of contents. Only a start applies that property. */
import { allSucceeded, describeCluster, describeTopics } from '../../../client/index.ts';
import { brokerConfigs, isSecretConfig, splitList } from '../../../config/index.ts';
import { propertiesOf } from '../../../input/index.ts';
import { clusterOf, releaseText } from '../../../start/settings/index.ts';
import type { Contents } from '../../target/index.ts';
import {
  canonical,
  MECHANISMS,
  PROTOCOL,
  readRules,
  startDefaults,
  type RulesSource,
} from '../export/cluster-rules.ts';
import { aclsOf } from '../export/settings.ts';
import type { Difference } from './difference.ts';

type Value = string | number | boolean | undefined;

/** `uncompared` has the configs of the file that the cluster does not show. */
export async function driftOf(
  source: RulesSource,
  all: readonly Contents[],
): Promise<{ readonly drift: Difference[]; readonly uncompared: string[] }> {
  const file = clusterOf(all);
  const [drift, uncompared] = [[] as Difference[], [] as string[]];
  if ((file.as ?? file.brokers ?? file.secure ?? file.acls ?? file.config) === undefined) return { drift, uncompared };
  const { client } = source;
  const { as, secure, rules, shown } = await readRules(source, allSucceeded(await describeTopics(client)));
  const compare = (name: string, actual: Value, wanted: Value): void => {
    if (wanted === undefined || actual === wanted) return;
    drift.push({
      resource: 'cluster',
      kind: 'drift',
      text: `${name} is ${String(actual)}, and ${String(wanted)} by the file`,
    });
  };
  const release = file.as === undefined ? undefined : releaseText(file.as);
  // Such a file, as an export writes it, also says that all other rules are the default.
  const isWhole = release !== undefined && file.strict === true;
  compare('the release', as, release);
  const { length: count } = (await describeCluster(client)).brokers;
  if (count < (file.brokers ?? 1)) compare('the number of brokers', count, file.brokers);
  compare('secure', secure, file.secure ?? (isWhole ? false : undefined));
  const stated = propertiesOf(file.config ?? {});
  const hasAcls =
    file.acls === true || stated.delete('authorizer.class.name') || all.some(({ acls }) => acls !== undefined);
  if (hasAcls || isWhole)
    compare('the authorizer', (await aclsOf(client)) === 'disabled' ? 'off' : 'on', hasAcls ? 'on' : 'off');
  const defaults = new Map([
    ...startDefaults(release, file.brokers),
    [MECHANISMS, 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512'],
    [PROTOCOL, 'SASL_SSL'],
  ]);
  const actual = new Map([...shown, ...(secure ? [[PROTOCOL, 'SASL_SSL'] as const] : []), ...rules]);
  for (const name of new Set([...stated.keys(), ...(isWhole ? rules.keys() : [])])) {
    const [value, wanted = 'unset'] = [actual.get(name), canonical(name, stated.get(name) ?? defaults.get(name))];
    const asSet = (text: string): string => splitList(text).sort().join();
    if (value === undefined && (isSecretConfig(name) || !shown.has('listeners'))) uncompared.push(name);
    else if (
      brokerConfigs.get(name)?.type !== 'list' ||
      name.endsWith('assignors') ||
      asSet(value ?? '') !== asSet(wanted)
    )
      compare(name, value === undefined ? 'unset' : canonical(name, value), wanted);
  }
  // An unknown rule may have drifted too.
  if (isWhole && !shown.has('listeners')) uncompared.push('other rules');
  return { drift, uncompared };
}
