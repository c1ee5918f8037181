/** The property `cluster` of a contents file. */
import { resolve } from 'node:path';
import * as v from 'valibot';
import { MAX_PORT } from '../../../base/index.ts';
import { brokerConfigs, effectOf, IMITATED_RELEASE, valueProblems } from '../../../config/index.ts';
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
  type Path,
  type Schema,
} from '../../../input/index.ts';
import { RELEASES } from '../../../server/index.ts';
import {
  axisProblem,
  CLUSTER_FLAGS,
  configKey,
  matrixOf,
  MAX_BROKERS,
  ORIGINS,
  releaseText,
  SIGN_IN_WAYS,
  type FlagKind,
  type Origin,
} from '../../../settings/index.ts';
import type { ClusterSettings, Contents } from '../../../contents-format/index.ts';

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
  images: mapOf(path),
  way: v.picklist(SIGN_IN_WAYS),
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

/** Only for advice: the schema refuses each property that `CLUSTER_FLAGS` lacks. */
const FLAGS_WITHOUT_PROPERTY = /^(host|properties|withServices|build|containers|control|(console|proxy)[A-Z]\w+)$/;

function adviceOn(name: string): string | undefined {
  if (FLAGS_WITHOUT_PROPERTY.test(name))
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

const CONFLICTS = [
  ['dataDir', 'memory'],
  ['dataDir', 'from'],
  ...(['port', 'brokers', 'from', 'secure', 'signIn', 'acls'] as const).map((name) => ['compose', name] as const),
] as const;

/**
 * Makes the paths absolute, and reports what the schema cannot see.
 * @param cluster fits the schema
 * @param originOf undefined for settings in a test's code
 */
export function checkedCluster(
  cluster: ClusterSettings,
  folder: string,
  onMistake: (mistake: Mistake) => void,
  originOf?: (path: Path) => Origin,
): ClusterSettings {
  const report = (path: readonly string[], text: string): void => onMistake({ path: ['cluster', ...path], text });
  const inFolder = (given: string): string =>
    /^[a-z][\w+]+:/i.test(given) || given === '' ? given : resolve(folder, given);
  const { dataDir, from, compose, remoteStorage, as } = cluster;
  const isSet = (name: keyof ClusterSettings): boolean =>
    (cluster[name] ?? false) !== false && !['auto', 0].includes(cluster[name] as string);
  for (const [one, other] of CONFLICTS)
    if (isSet(one) && isSet(other)) report([other], `cluster has both ${one} and ${other}: remove one`);
  const config = propertiesOf(cluster.config ?? {});
  for (const [name, value] of config) if (effectOf(name) === 'file') config.set(name, inFolder(value.trim()));
  const origins = originOf && [
    ...Object.keys(cluster).map((name) => [name, originOf(['cluster', name])] as const),
    ...config.keys().map((name) => [configKey(name), originOf(['cluster', 'config', name])] as const),
  ];
  for (const { name, message } of valueProblems(new Map([[IMITATED_RELEASE, releaseText(as ?? '')], ...config])))
    report(['config', name], message);
  return {
    ...Object.fromEntries(Object.entries(cluster).filter(([name]) => !name.startsWith('x-'))),
    ...(cluster.config !== undefined && { config: Object.fromEntries(config) }),
    ...(dataDir !== undefined && { dataDir: resolve(folder, dataDir) }),
    ...(from !== undefined && { from: resolve(folder, from) }),
    ...(compose !== undefined && { compose: [compose].flat().map((each) => resolve(folder, each)) }),
    ...(remoteStorage !== undefined &&
      remoteStorage !== 'memory' && {
        remoteStorage: remoteStorage.includes('://') ? remoteStorage : resolve(folder, remoteStorage),
      }),
    ...(origins && { [ORIGINS]: new Map(origins) }),
  };
}

/** @param contents their `matrix` fits the schema */
export const matrixMistakes = (contents: Contents): Mistake[] =>
  [...matrixOf([contents])].flatMap(([axis, values]) => {
    const text = ['file', 'machine'].includes(effectOf(axis))
      ? `a file cannot set ${axis}: use the flag --matrix`
      : axisProblem(axis, values);
    return text === undefined ? [] : { path: ['matrix', axis], text };
  });
