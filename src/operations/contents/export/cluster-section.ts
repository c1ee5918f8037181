/** The property `cluster` of an export. */
import { BrokerConfig, IMITATED_RELEASE, mergeProperties, type Properties } from '../../../config/index.ts';
import { STANDARD_AUTHORIZER } from '../../../security/authorization/index.ts';
import type { ClusterSettings } from '../../../contents-format/index.ts';
import { canonical, MECHANISMS, startDefaults, type ClusterRules } from '../apply/cluster-rules.ts';

/** @param hasAuthorizer also without ACLs, it refuses clients */
export function clusterSection(
  { as, brokers, signIn, rules, setNames }: ClusterRules,
  hasAuthorizer: boolean,
  authorizerConfigs: Properties,
  note: (text: string) => void,
): ClusterSettings {
  const defaults = startDefaults(as, brokers > 1 ? brokers : undefined);
  // An upgrade keeps a value that is set, also if it was the default before.
  const isPinned = (name: string, value: string): boolean =>
    setNames.has(name) &&
    value !== canonical(name, startDefaults(undefined, brokers > 1 ? brokers : undefined).get(name));
  const config = new Map(
    [...rules].filter(([name, value]) => value !== canonical(name, defaults.get(name)) || isPinned(name, value)),
  );
  const { problems } = BrokerConfig.from(mergeProperties(defaults, config, new Map([[IMITATED_RELEASE, as]])));
  // The listeners are not known yet.
  for (const { name, message } of problems.filter(({ name }) => !/listener|^security\./.test(name))) {
    config.delete(name);
    note(`Not copied, because a start would refuse it: ${message}.`);
  }
  const hasUsers = signIn !== 'none' && signIn !== 'tls';
  if (config.get(MECHANISMS) === signIn.toUpperCase()) config.delete(MECHANISMS);
  if (hasAuthorizer && !hasUsers) config.set('authorizer.class.name', STANDARD_AUTHORIZER);
  for (const [name, value] of authorizerConfigs) config.set(name, value);
  const typed = (text: string): string | number | boolean =>
    /^(true|false|-?(0|[1-9]\d{0,14}))$/.test(text) ? (JSON.parse(text) as number | boolean) : text;
  return {
    as,
    ...(brokers > 1 && { brokers }),
    strict: true,
    ...(signIn !== 'none' && { signIn }),
    ...(hasUsers && hasAuthorizer && { acls: true }),
    ...(config.size > 0 && { config: Object.fromEntries([...config].map(([name, text]) => [name, typed(text)])) }),
  };
}
