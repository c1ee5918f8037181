/** The property `cluster` of a contents file. A file comes with a clone, so it must not reach beyond its folder or this machine. */
import { dirname, join, relative, resolve } from 'node:path';
import * as v from 'valibot';
import { isInside, MAX_PORT, realPath } from '../../../base/index.ts';
import { brokerConfigs, IMITATED_RELEASE, valueProblems } from '../../../config/index.ts';
import {
  about,
  between,
  boolean,
  closedObject,
  listOf,
  mapOf,
  number,
  orNull,
  propertiesOf,
  text,
  type Mistake,
  type Schema,
} from '../../../input/index.ts';
import { RELEASES } from '../../../server/index.ts';
import {
  axisProblem,
  CLUSTER_FLAGS,
  matrixOf,
  MAX_BROKERS,
  releaseText,
  type FlagKind,
} from '../../../start/settings/index.ts';
import type { ClusterSettings, Contents } from '../../target/index.ts';

const port = between(0, MAX_PORT);
const path = v.pipe(text, v.nonEmpty());

const SCHEMAS: Readonly<Record<FlagKind, Schema>> = {
  boolean,
  brokers: between(1, MAX_BROKERS),
  port,
  'first port': v.union([port, v.literal('auto')]),
  release: v.pipe(
    v.union([text, number]),
    v.check((value) => RELEASES.includes(releaseText(value)), `one of ${RELEASES.join(', ')}`),
    v.examples([...RELEASES]),
  ),
  configs: orNull(
    v.pipe(
      mapOf(v.union([text, number, boolean])),
      // Editors complete the names.
      v.metadata({ properties: Object.fromEntries([...brokerConfigs.keys()].map((name) => [name, {}])) }),
    ),
  ),
  name: v.pipe(text, v.regex(/^\P{C}+$/u, 'a name')),
  path,
  paths: v.union([
    path,
    v.pipe(
      listOf(path),
      v.check((all) => all.length > 0, 'at least one file'),
    ),
  ]),
};

/** These can open a port to other machines or web pages, or name any file. */
const ONLY_FLAGS = /^(host|properties|withServices|build|control|(console|proxy)(Host|Origin|Connect|AdvertisedUrl))$/;
const ONLY_CONFIG_FLAGS =
  /^((advertised\.)?listeners|(metadata\.)?log\.dirs?|(node|broker)\.id|process\.roles)$|^(controller\.(quorum|listener)|config\.providers|rsm\.|remote\.log\.storage\.manager)|^ottla\.(controller|remote|unguarded|.*\.(listener|origin)$)/;

function adviceOn(name: string): string | undefined {
  if (ONLY_FLAGS.test(name))
    return `the flag --${name.replace(/[A-Z]/g, '-$&').toLowerCase()}, which a file cannot set`;
  return name.includes('.') ? `${name} under config` : undefined;
}

export const clusterSchema = closedObject(
  {},
  Object.fromEntries(
    Object.entries(CLUSTER_FLAGS).map(([name, { syntax, kind, description }]) => [
      name,
      about(`${syntax.includes('--no-') ? 'false is' : 'As'} ${syntax}: ${description}`, SCHEMAS[kind]),
    ]),
  ),
  { noun: 'cluster', adviceOn, allows: /^x-/ },
);

/** Follows the links in the part of a path that exists. */
function followed(path: string): string {
  const parent = dirname(path);
  return parent === path ? path : realPath(join(followed(parent), relative(parent, path)));
}

const CONFLICTS = [
  ['dataDir', 'memory'],
  ['dataDir', 'from'],
  ...(['port', 'brokers', 'from', 'secure', 'acls'] as const).map((name) => ['compose', name] as const),
] as const;

/**
 * Makes the paths absolute, and reports what the schema cannot see.
 * @param cluster fits the schema
 */
export function checkedCluster(
  cluster: ClusterSettings,
  folder: string,
  onMistake: (mistake: Mistake) => void,
): ClusterSettings {
  const report = (path: readonly string[], text: string): void => onMistake({ path: ['cluster', ...path], text });
  const inFolder = (name: string, given: string): string => {
    const [root, path] = [realPath(resolve(folder)), resolve(folder, given)];
    if (
      given.includes('://') ||
      followed(path) === root ||
      !isInside(followed(path), root) ||
      isInside(followed(path), join(root, '.git'))
    )
      report([name], `cluster.${name} must be inside the folder of this file; only a flag can name another place`);
    return path;
  };
  const { dataDir, from, compose, remoteStorage, as } = cluster;
  const isSet = (name: keyof ClusterSettings): boolean =>
    (cluster[name] ?? false) !== false && !['auto', 0].includes(cluster[name] as string);
  for (const [one, other] of CONFLICTS)
    if (isSet(one) && isSet(other)) report([other], `cluster has both ${one} and ${other}: remove one`);
  const config = propertiesOf(cluster.config ?? {});
  for (const [name, value] of config) {
    if (ONLY_CONFIG_FLAGS.test(name.trim()) || /[\s=]/.test(name))
      report(['config', name], `a file cannot set ${name}: use the flag --config`);
    if (/ssl\.\w+store\.location$/.test(name)) config.set(name, resolve(folder, value));
  }
  for (const { name, message } of valueProblems(new Map([[IMITATED_RELEASE, releaseText(as ?? '')], ...config])))
    report(['config', name], message);
  return {
    ...Object.fromEntries(Object.entries(cluster).filter(([name]) => !name.startsWith('x-'))),
    ...(cluster.config !== undefined && { config: Object.fromEntries(config) }),
    ...(dataDir !== undefined && { dataDir: inFolder('dataDir', dataDir) }),
    ...(from !== undefined && { from: inFolder('from', from) }),
    ...(compose !== undefined && { compose: [compose].flat().map((each) => inFolder('compose', each)) }),
    ...(remoteStorage !== undefined &&
      remoteStorage !== 'memory' && { remoteStorage: inFolder('remoteStorage', remoteStorage) }),
  };
}

/** @param contents their `matrix` fits the schema */
export const matrixMistakes = (contents: Contents): Mistake[] =>
  [...matrixOf([contents])].flatMap(([axis, values]) => {
    const text = ONLY_CONFIG_FLAGS.test(axis)
      ? `a file cannot set ${axis}: use the flag --matrix`
      : axisProblem(axis, values);
    return text === undefined ? [] : { path: ['matrix', axis], text };
  });
