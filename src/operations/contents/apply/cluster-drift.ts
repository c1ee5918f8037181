/** Compares a cluster with the property `cluster` of contents. Only a start applies that property. */
import { allSucceeded, describeCluster, describeTopics } from '../../../client/index.ts';
import { definitionOf, isSecretConfig, splitList } from '../../../config/index.ts';
import { propertiesOf } from '../../../input/index.ts';
import { clusterOf, releaseText } from '../../../settings/index.ts';
import type { Contents } from '../../../contents-format/index.ts';
import {
  canonical,
  IS_OF_REPLICAS,
  MECHANISMS,
  PROTOCOL,
  readRules,
  startDefaults,
  type RulesSource,
} from './cluster-rules.ts';
import { readAcls } from './rights-differences.ts';
import type { Difference } from './difference.ts';

type Value = string | number | boolean | undefined;

/** The listener of `secure`. */
const SIGN_IN = new Map([
  [MECHANISMS, 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512'],
  [PROTOCOL, 'SASL_SSL'],
]);

/** `uncompared` has the rules of the file that the cluster does not show. */
export async function driftOf(
  source: Omit<RulesSource, 'note'>,
  all: readonly Contents[],
): Promise<{ readonly drift: Difference[]; readonly uncompared: string[] }> {
  const file = clusterOf(all);
  const drift = [] as Difference[];
  const uncompared = [] as string[];
  if ((file.as ?? file.brokers ?? file.secure ?? file.signIn ?? file.acls ?? file.config) === undefined)
    return { drift, uncompared };
  const { client } = source;
  const topics = allSucceeded(await describeTopics(client));
  const { as, signIn, hasOtherSignIn, rules, shown } = await readRules({ ...source, note: () => {} }, topics);
  const compare = (name: string, actual: Value, wanted: Value): void => {
    if (wanted === undefined || actual === wanted) return;
    drift.push({ resource: 'cluster', kind: 'drift', text: `${name} is ${actual}, but the file says ${wanted}` });
  };
  const release = file.as === undefined ? undefined : releaseText(file.as);
  // Such a file, as an export writes it, also says that all other rules are the default.
  const isWhole = release !== undefined && file.strict === true;
  const isReadable = shown.has('listeners');
  compare('the release', as, release);
  const { length: count } = (await describeCluster(client)).brokers;
  if (count < (file.brokers ?? 1)) compare('the number of brokers', count, file.brokers);
  const isSecure = file.secure === true || (file.signIn ?? 'none') !== 'none';
  // The mechanisms with a password are compared as configs.
  const kindOf = (way: string): string => (/^(plain|scram)/.test(way) ? 'a password' : way);
  const way = file.signIn ?? (isSecure ? 'plain' : isWhole || file.secure === false ? 'none' : undefined);
  if (isSecure && hasOtherSignIn) uncompared.push('the sign-in');
  else compare('the sign-in', kindOf(signIn), way && kindOf(way));
  const hasPasswords = [signIn, way ?? 'none'].every((each) => kindOf(each) === 'a password');
  const stated = propertiesOf(file.config ?? {});
  const hasAcls =
    stated.delete('authorizer.class.name') || file.acls === true || all.some(({ acls }) => acls !== undefined);
  const acls = hasAcls || isWhole ? await readAcls(client) : undefined;
  if (acls === 'not offered') uncompared.push('the authorizer');
  else if (acls !== undefined) compare('the authorizer', acls === 'disabled' ? 'off' : 'on', hasAcls ? 'on' : 'off');
  const defaults = new Map([...startDefaults(release, file.brokers), ...SIGN_IN]);
  if (file.signIn !== undefined) defaults.set(MECHANISMS, file.signIn.toUpperCase());
  for (const name of new Set([...stated.keys(), ...(isWhole && isReadable ? rules.keys() : [])])) {
    if (SIGN_IN.has(name) && !hasPasswords) continue;
    const definition = definitionOf(name);
    const value = rules.get(name) ?? SIGN_IN.get(name) ?? shown.get(name);
    const wanted = canonical(name, stated.get(name) ?? defaults.get(name)) ?? 'unset';
    // Only the order of assignors has a meaning.
    const isSet = definition?.type === 'list' && !name.endsWith('assignors');
    const fits = (text = 'unset'): boolean =>
      isSet ? splitList(text).sort().join() === splitList(wanted).sort().join() : text === wanted;
    const isHidden = definition === undefined || isSecretConfig(name) || !isReadable;
    if (isHidden && (value === undefined || name === MECHANISMS)) uncompared.push(name);
    // The rules have fewer replicas than a large cluster shows.
    else if (!fits(value) && !(IS_OF_REPLICAS.test(name) && fits(shown.get(name))))
      compare(name, value ?? 'unset', wanted);
  }
  if (isWhole && !isReadable) uncompared.push('its other rules');
  return { drift, uncompared };
}
