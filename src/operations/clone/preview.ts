import { counted } from '../../base/index.ts';
import { partitionName } from '../../client/index.ts';
import { SCHEMAS_TOPIC } from '../../schemas/registry/index.ts';
import { newOffsets } from './execute.ts';
import { linesOf, shortened } from './omissions.ts';
import type { ClonePlan } from './plan.ts';
import { partFlags } from './selection.ts';

/** What a run copies, and what it does not. It is also the output of `--json`. */
export interface CloneSummary {
  readonly sourceClusterId: string;
  readonly topics: readonly {
    readonly name: string;
    readonly partitions: number;
    readonly offsets: number;
    /** Those that the folder lacks. */
    readonly newOffsets: number;
    /** An estimate for the new offsets; null if the source does not tell its sizes. */
    readonly newBytes: number | null;
  }[];
  /** An estimate, with all replicas. */
  readonly diskBytes: number;
  readonly groups: readonly string[];
  readonly acls: number;
  readonly quotas: number;
  readonly schemas: 'topic' | 'registry' | null;
  readonly recopied: readonly { readonly partition: string; readonly reason: string }[];
  readonly deleted: readonly string[];
  /** The names of the affected things, by what happens to them. */
  readonly missing: Readonly<Record<string, readonly string[]>>;
  readonly denied: Readonly<Record<string, readonly string[]>>;
}

const sum = (numbers: readonly number[]): number => numbers.reduce((all, each) => all + each, 0);

export function summarize({
  sourceClusterId,
  topics,
  groups,
  acls,
  quotas,
  schemas,
  deleted,
  omissions,
}: ClonePlan): CloneSummary {
  const all = topics.flatMap(({ partitions }) => partitions);
  return {
    sourceClusterId,
    topics: topics.map(({ name, partitions }) => {
      const bytes = sum(partitions.map((each) => newOffsets(each) && newOffsets(each) * (each.bytesPerOffset ?? NaN)));
      return {
        name,
        partitions: partitions.length,
        offsets: sum(partitions.map(({ start, lastStable }) => lastStable - start)),
        newOffsets: sum(partitions.map(newOffsets)),
        newBytes: Number.isNaN(bytes) ? null : Math.round(bytes),
      };
    }),
    diskBytes: Math.round(sum(all.map((each) => newOffsets(each) * (each.bytesPerOffset ?? 0) * each.replicas.length))),
    groups: groups.map(({ id }) => id),
    acls: acls.length,
    quotas: sum(quotas.map(({ values }) => Object.keys(values).length)),
    schemas: schemas === undefined ? (topics.some(({ name }) => name === SCHEMAS_TOPIC) ? 'topic' : null) : 'registry',
    recopied: all.flatMap((each) =>
      each.recopied === undefined ? [] : { partition: partitionName(each), reason: each.recopied },
    ),
    deleted,
    missing: Object.fromEntries(omissions.missing),
    denied: Object.fromEntries(omissions.denied),
  };
}

/** Names of groups and users can contain line ends. */
export const section = (title: string, lines: readonly string[]): string =>
  lines.length === 0 ? '' : [title, ...lines.map((line) => `  ${line.replaceAll('\n', '\\n')}`)].join('\n');

export const omissionSections = ({ omissions }: ClonePlan): string[] => [
  section('No difference:', linesOf(omissions.ignored)),
  section('Missing:', linesOf(omissions.missing)),
  section('Missing, because the user may not read them:', linesOf(omissions.denied)),
];

/** The paragraphs below the table of topics. */
export function previewSections(plan: ClonePlan): string[] {
  const { groups, acls, quotas, schemas, recopied, deleted } = summarize(plan);
  const ofSchemas = {
    topic: `the schemas in ${SCHEMAS_TOPIC}`,
    registry: `${counted(plan.schemas?.versions ?? 0, 'schema version')} of the registry`,
  };
  const raised = plan.topics.filter(({ hasMoreReplicas }) => hasMoreReplicas);
  const replicas = raised[0]?.partitions[0]?.replicas.length;
  const flags = partFlags(plan.selection);
  return [
    [
      `Also ${schemas === null ? '' : `${ofSchemas[schemas]}, `}the offsets of ${counted(groups.length, 'group')}, ${counted(acls, 'ACL')} and ${counted(quotas, 'quota')}.`,
      ...(replicas === undefined
        ? []
        : [
            `Topics with one replica in the source get ${replicas}: ${shortened(raised.map(({ name }) => name)).join(', ')}`,
          ]),
      ...(acls === 0
        ? []
        : ['Because of its ACLs, the copy starts only with an authorizer (docs/operating/security.md).']),
      ...(flags.length === 0 ? [] : [`This is a part of the source: ${flags.join(' ')}`]),
      plan.selection.keepsRecords
        ? 'Nothing expires in the new cluster, and nothing is compacted.'
        : 'Retention goes on in the new cluster; --keep-records turns it off.',
    ].join('\n'),
    section(
      'Copied again from the start:',
      shortened(recopied.map(({ partition, reason }) => `${partition}: ${reason}`)),
    ),
    section('Removed from the folder, because they are excluded or the source has deleted them:', shortened(deleted)),
    ...omissionSections(plan),
  ];
}
