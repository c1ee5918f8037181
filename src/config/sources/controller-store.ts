/** The configs of the store in which several controllers keep the metadata log. */
import { parseAddress } from '../../base/index.ts';
import type { ConfigProblem, Properties } from '../definitions/definition.ts';

const STORE = 'ottla.controller.store';

export const controllerStoreConfigs = {
  store: STORE,
  user: `${STORE}.user`,
  password: `${STORE}.password`,
  ca: `${STORE}.ssl.ca.location`,
  cert: `${STORE}.ssl.certificate.location`,
  key: `${STORE}.ssl.key.location`,
  compaction: `${STORE}.compaction`,
} as const;

const NAMES: readonly string[] = Object.values(controllerStoreConfigs);
const DEFAULT_PORT = 2379;
const DEFAULT_PREFIX = 'ottla';
const URL_PARTS = /^etcd(s?):\/\/([^/]*)(.*)$/i;

export const isControllerStoreConfig = (name: string): boolean => NAMES.includes(name);

export interface EtcdSettings {
  readonly kind: 'etcd';
  readonly url: string;
  readonly addresses: readonly { readonly host: string; readonly port: number }[];
  readonly prefix: string;
  readonly login: { readonly name: string; readonly password: string } | undefined;
  /** The paths of files in PEM. Undefined without TLS. */
  readonly tls: Readonly<Record<'ca' | 'cert' | 'key', string | undefined>> | undefined;
  readonly compactsHistory: boolean;
}

/** With `managed`, each voter runs a member of etcd as its child. */
export type ControllerStoreSettings = EtcdSettings | { readonly kind: 'managed' };

/** `settings` is undefined without a store: one controller then keeps the log in its folder. */
export function readControllerStore(given: Properties): {
  readonly settings: ControllerStoreSettings | undefined;
  readonly problems: readonly ConfigProblem[];
} {
  const problems: ConfigProblem[] = [];
  const refuse = (name: string, problem: string): void => void problems.push({ name, message: `${name} ${problem}` });
  const text = (name: string): string | undefined => given.get(name)?.trim() || undefined;
  const value = text(STORE) ?? 'none';
  const word = value.toLowerCase();
  if (word !== 'none' && word !== 'managed') {
    const settings = readEtcd(value, text, refuse);
    return { settings: problems.length === 0 ? settings : undefined, problems };
  }
  for (const name of NAMES)
    if (name !== STORE && text(name) !== undefined) refuse(name, `needs the address of etcd in ${STORE}`);
  return { settings: word === 'managed' ? { kind: 'managed' } : undefined, problems };
}

function readEtcd(
  url: string,
  text: (name: string) => string | undefined,
  refuse: (name: string, problem: string) => void,
): EtcdSettings | undefined {
  const { user, password, ca, cert, key, compaction } = controllerStoreConfigs;
  // The message must not repeat a password.
  if (url.includes('@')) return void refuse(STORE, `must not contain a user: set ${user} and ${password}`);
  const [, secure, hosts = '', path = ''] = URL_PARTS.exec(url) ?? [];
  const entries = hosts.split(',');
  const addresses = entries.flatMap(addressIn);
  if (addresses.length < entries.length || !/^[\w./-]*$/.test(path))
    return void refuse(
      STORE,
      `is ${url}: it must be managed, none, etcd://host:2379,host:2379/prefix, or the same with etcds:// for TLS`,
    );
  const requires = (name: string, other: string): void => {
    if (text(name) !== undefined && text(other) === undefined) refuse(name, `needs ${other}`);
  };
  requires(user, password);
  requires(password, user);
  requires(cert, key);
  requires(key, cert);
  for (const name of [ca, cert]) if (!secure && text(name) !== undefined) refuse(name, `needs etcds:// in ${STORE}`);
  const compacts = text(compaction)?.toLowerCase() ?? 'true';
  if (compacts !== 'true' && compacts !== 'false') refuse(compaction, `is ${compacts}: it must be true or false`);
  const name = text(user);
  return {
    kind: 'etcd',
    url,
    addresses,
    prefix: `/${path.split('/').filter(Boolean).join('/') || DEFAULT_PREFIX}/`,
    login: name === undefined ? undefined : { name, password: text(password) ?? '' },
    tls: secure ? { ca: text(ca), cert: text(cert), key: text(key) } : undefined,
    compactsHistory: compacts === 'true',
  };
}

function addressIn(text: string): EtcdSettings['addresses'] {
  const { host = '', port = 0 } = parseAddress(text.trim(), DEFAULT_PORT) ?? {};
  return /^[\w.:-]+$/.test(host) && port > 0 ? [{ host, port }] : [];
}
