/** The contents of any cluster as a file. */
import { MAX_JSON_BYTES } from '../../../input/index.ts';
import { DEFAULT_SCHEMAS_TOPIC, exactJson } from '../../../schemas/serde/index.ts';
import { allSucceeded, describeTopics } from '../../../client/index.ts';
import { topicSynonyms } from '../../../config/index.ts';
import { SENT_BACK_TOPIC } from '../../../admin/index.ts';
import { documentsOf, MAX_YAML_BYTES } from '../files/contents-input.ts';
import { readRules, type RulesSource } from '../apply/cluster-rules.ts';
import { readAcls } from '../apply/rights-differences.ts';
import { clusterSection } from './cluster-section.ts';
import { exportedRecords } from './records.ts';
import { SchemaForms } from './schema-forms.ts';
import { exportedSchemas, type SchemaSource } from './schemas.ts';
import { exportedAcls, exportedQuotas, exportedTopics } from './settings.ts';
import { editedText, splitAcls, withEarlierSchemas, type EarlierFile } from './earlier-file.ts';
import { clusterOf } from '../../../settings/index.ts';
import { HIDDEN_CONFIGS, mergedDocuments, removalsOf, withKeptSettings } from './merging.ts';
import { authorizerConfigsOf } from './authorizer.ts';

export interface ExportOptions {
  readonly records?: number | undefined;
  readonly isJson: boolean;
  /** Whether the file gets the rules of the cluster. */
  readonly hasCluster: boolean;
  readonly earlier: EarlierFile | undefined;
}

export interface Exported {
  readonly text: string;
  /** By their noun. */
  readonly counts: Readonly<Record<string, number>>;
}

/** Only a broker shows it. */
const AUTO_CREATE = 'auto.create.topics.enable';

/** A start creates these itself. */
const OF_CLUSTER = [DEFAULT_SCHEMAS_TOPIC, SENT_BACK_TOPIC, '__remote_log_metadata'];

export async function exportCluster(source: SchemaSource & RulesSource, options: ExportOptions): Promise<Exported> {
  const { client, note } = source;
  const { isJson } = options;
  const described = allSucceeded(await describeTopics(client));
  const topics = described.filter(({ name, isInternal }) => !isInternal && !OF_CLUSTER.includes(name));
  const limit = isJson ? MAX_JSON_BYTES : MAX_YAML_BYTES;
  const checkSize = (bytes: number): void => {
    if (bytes <= limit) return;
    throw new Error(
      `a start reads up to ${limit / 1024 / 1024} MiB, and these contents have more: lower --records${isJson ? '' : ', or name a .json file'}`,
    );
  };
  const textOf = isJson
    ? (value: object) => `${exactJson(value, 2)}\n`
    : (await import('../../../adapters/yaml/index.ts')).yamlText;
  const readBack = async (value: unknown): Promise<unknown> => {
    // As deep as a value lies in the file.
    const [document] = await documentsOf(isJson ? '.json' : '.yaml', Buffer.from(textOf([[[[value]]]])));
    return (document?.value as unknown[][][][])[0]?.[0]?.[0]?.[0];
  };
  const acls = await readAcls(client);
  const areAclsHidden = acls === 'denied' || acls === 'not offered';
  if (areAclsHidden)
    note(
      `Unknown, because ${acls === 'denied' ? 'this user lacks Describe on the cluster' : 'the brokers do not offer DescribeAcls'}: the ACLs. A start from the file checks no rights.`,
    );
  const { earlier } = options;
  const documents = earlier?.documents ?? [];
  const earlierCluster = clusterOf(documents);
  const rules = options.hasCluster ? await readRules(source, described) : undefined;
  const cluster = withKeptSettings(
    earlierCluster,
    rules &&
      clusterSection(
        rules,
        typeof acls !== 'string',
        typeof acls === 'string' ? new Map() : await authorizerConfigsOf(source, rules, acls),
        note,
      ),
    (name) => rules?.hides(name) ?? false,
  );
  const losesConfig = Object.keys(earlierCluster.config ?? {}).some((name) => cluster.config?.[name] === undefined);
  if (
    (areAclsHidden && documents.some((each) => each.acls)) ||
    (rules?.shown.has(AUTO_CREATE) === false && !rules.hides(AUTO_CREATE) && losesConfig)
  )
    throw new Error(
      'nothing was written, because the file has rules that this user may not read: export as another user, or to another file',
    );
  const readAclList = typeof acls === 'string' ? [] : acls;
  const { kept, others } = earlier === undefined ? { kept: [], others: readAclList } : splitAcls(earlier, readAclList);
  const settings = {
    cluster,
    topics: await exportedTopics(client, topics, rules?.as, note),
    schemas: await exportedSchemas(source),
    acls: [...kept, ...exportedAcls(others, note)],
    quotas: await exportedQuotas(client, note),
  };
  if (cluster.signIn !== undefined && cluster.signIn !== 'tls' && Object.keys(settings.schemas).length > 0)
    note(
      "Not copied: who may use the schema registry. That of a start has the sign-in of its brokers, and applies a topic's ACLs to its subjects.",
    );
  if (cluster.acls === true && cluster.user === undefined)
    note(
      'Clients of the local broker sign in as a super user. To apply the ACLs, name your service with --user, or in cluster.user.',
    );
  else if (
    cluster.acls !== true &&
    settings.acls.length > 0 &&
    !HIDDEN_CONFIGS.some((name) => cluster.config?.[name] !== undefined)
  )
    note(
      'The ACLs turn on the authorizer of a start, and their users are not exported. Start with --secure to be a super user.',
    );
  const inherited = Object.entries(topicSynonyms).flatMap(([name, synonym]) => {
    const value = cluster.config?.[synonym];
    return value === undefined ? [] : [[name, value] as const];
  });
  const records = await exportedRecords(client, topics, {
    count: options.records ?? 0,
    configs: new Map(
      settings.topics.map(({ name, config = {} }) => [name, { ...Object.fromEntries(inherited), ...config }]),
    ),
    forms: new SchemaForms(await source.registry(), settings.schemas, readBack),
    checkSize,
    note,
  });
  const parts = { ...settings, records };
  const merged = mergedDocuments(documents.length === 0 ? [{}] : (documents as Record<string, unknown>[]), {
    ...settings,
    ...(earlier && { schemas: withEarlierSchemas(earlier, settings.schemas) }),
    // The offsets of groups mean nothing for other records.
    ...(options.records !== undefined && { records, groups: {} }),
  });
  let text = '';
  try {
    checkSize(Buffer.byteLength((text = textOf(merged[0] ?? {}))));
    if (earlier !== undefined) text = await editedText(earlier, merged, isJson);
  } catch (error) {
    // Indentation can make the text longer than a string can be.
    if (Error.isError(error) && error.name === 'RangeError') checkSize(Infinity);
    throw error;
  }
  checkSize(Buffer.byteLength(text));
  const removed = documents.flatMap((each, at) => removalsOf(each, merged[at]));
  if (removed.length > 0) note(`Removed from the file:\n${removed.map((each) => `  ${each}`).join('\n')}`);
  if (earlierCluster.compose !== undefined && cluster.compose === undefined)
    note(
      'The records of that compose file stay in ottla-volumes, and `ottla start --compose FILE --no-project-file` serves them.',
    );
  const counts = {
    topic: parts.topics.length,
    subject: Object.keys(parts.schemas).length,
    ACL: parts.acls.length,
    quota: parts.quotas.length,
    record: Object.values(parts.records).flat().length,
  };
  return { text, counts };
}
