/** Changes of configs and quotas. */
import { HIDDEN, LOG_LEVELS } from '../../base/index.ts';
import { clientMetricsConfigs, groupConfigs, isSecretConfig, topicConfigs } from '../../config/index.ts';
import { ConfigResourceType } from '../../metadata/index.ts';
import { AlterClientQuotas, AlterConfigs, IncrementalAlterConfigs } from '../../wire/messages/index.ts';
import { changesOf, codesBy, nameOfCode, type Change, type ChangeReader, type Result } from './change.ts';

/** By the code of an operation of IncrementalAlterConfigs: SET, DELETE, APPEND, SUBTRACT. */
const OPERATION_SIGNS = ['', '', '+', '-'];
const DELETE = 1;

interface Config {
  readonly name: string;
  readonly value: string | null;
  readonly configOperation?: number;
}

interface Resource {
  readonly resourceType?: number | undefined;
  readonly resourceName?: string | undefined;
}

/** Hides the values of passwords, and of unknown names, which may be mistyped names of passwords. */
export function shownValue(type: number, { name, value }: Config): string | null {
  return value === null || isPublic(type, name, value) ? value : HIDDEN;
}

function isPublic(type: number, name: string, value: string): boolean {
  if (type === ConfigResourceType.topic) return topicConfigs.has(name);
  if (type === ConfigResourceType.group) return groupConfigs.has(name);
  if (type === ConfigResourceType.clientMetrics) return clientMetricsConfigs.has(name);
  if (type === ConfigResourceType.brokerLogger) return LOG_LEVELS.some((level) => level === value);
  // A URL can contain a password, and Ottla's own configs are never dynamic.
  return !isSecretConfig(name) && !name.startsWith('ottla.') && !value.includes('@');
}

function resourceText({ resourceType, resourceName }: Resource): string {
  const type = nameOfCode(ConfigResourceType, resourceType);
  return `${type.charAt(0).toUpperCase()}${type.slice(1)}:${resourceName || '<default>'}`;
}

function alteredConfigs(
  request: {
    readonly resources: readonly (Resource & { readonly resourceType: number; readonly configs: readonly Config[] })[];
    readonly validateOnly: boolean;
  },
  { responses }: { readonly responses?: readonly (Resource & Result)[] | undefined },
): Change[] {
  const codeOf = codesBy(responses, resourceText);
  return (request.validateOnly ? [] : request.resources).map((each) => ({
    resource: resourceText(each),
    errorCode: codeOf(resourceText(each)),
    details: each.configs.map((config) => [
      config.name + (OPERATION_SIGNS[config.configOperation ?? 0] ?? ''),
      config.configOperation === DELETE ? null : shownValue(each.resourceType, config),
    ]),
  }));
}

type Entity = readonly { readonly entityType?: string | undefined; readonly entityName?: string | null | undefined }[];

const entityText = (entity: Entity = []): string =>
  entity
    .map(({ entityType, entityName }) => `${entityType}=${entityName ?? '<default>'}`)
    .sort()
    .join();

export const configChanges: readonly ChangeReader[] = [
  changesOf(AlterConfigs, alteredConfigs),
  changesOf(IncrementalAlterConfigs, alteredConfigs),
  changesOf(AlterClientQuotas, ({ entries, validateOnly }, response) => {
    const codeOf = codesBy(response.entries, ({ entity }) => entityText(entity));
    return (validateOnly ? [] : entries).map(({ entity, ops }) => ({
      resource: `Quota:${entityText(entity)}`,
      errorCode: codeOf(entityText(entity)),
      details: ops.map(({ key, value, remove }) => [key, remove ? null : value]),
    }));
  }),
];
