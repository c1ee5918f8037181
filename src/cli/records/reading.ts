/** Decides from the flags and the client properties where `ottla consume` starts and ends. */
import { consumerOptions, type ConsumerOptions, type Position } from '../../client/index.ts';
import type { Properties } from '../../config/index.ts';
import type { Column, Filters, KeyHash } from '../../schemas/readable-records/index.ts';
import type { Output } from '../output/output.ts';
import { pointInTime, UsageError } from '../session/arguments.ts';
import type { SchemaFileOptions } from './schema-files.ts';

export interface ConsumeOptions extends Filters, SchemaFileOptions {
  readonly allTopics?: boolean;
  readonly follow?: boolean;
  readonly last?: number;
  readonly from?: string;
  readonly offset?: number;
  readonly until?: string;
  readonly catchUp?: boolean;
  readonly max?: number;
  readonly idle?: number;
  readonly partition?: readonly number[];
  readonly keyPartition?: KeyHash;
  readonly group?: string;
  readonly uncommitted?: boolean;
  readonly json?: boolean;
  readonly long?: boolean;
  readonly format?: string;
  readonly raw?: boolean;
  readonly csv?: boolean;
  readonly columns?: readonly Column[];
}

export type Reading = Omit<ConsumerOptions, 'topics' | 'random'> & { readonly start: Position };

/** Throws UsageError and ClientPropertiesError. */
export function readingOf(options: ConsumeOptions, properties: Properties, nowMs: number, output: Output): Reading {
  const { from, until, offset, group, follow, idle, last, uncommitted, partition: partitions } = options;
  if (group === '') throw new UsageError('--group is empty');
  const configured = consumerOptions(new Map([...properties, ['group.id', group ?? '']]));
  const positionOf = (text: string): Position => {
    if (/^(earliest|beginning|start)$/i.test(text)) return 'earliest';
    return /^(latest|end|now)$/i.test(text) ? 'latest' : { timestampMs: pointInTime(text, nowMs) };
  };
  // Offset 0 is a common way to say "from the start", also in a log that begins later.
  const byOffset = offset === undefined ? undefined : offset === 0 ? 'earliest' : { offset };
  const given = byOffset ?? (from === undefined ? undefined : positionOf(from));
  const follows = follow === true || idle !== undefined || (given === 'latest' && until === undefined);
  // An application's auto.offset.reset must not hide records from a command that asks for those that exist.
  const usesReset = given === undefined && last === undefined && (follows || group !== undefined);
  const reset = usesReset
    ? (configured.start ?? (configured.offsetReset === 'latest' ? 'latest' : undefined))
    : undefined;
  if (reset !== undefined)
    output.note(
      `auto.offset.reset=${properties.get('auto.offset.reset')} skips earlier records${group === undefined ? '' : ' where the group has no offset'}; --from earliest prints them.`,
    );
  const isolation = uncommitted === true ? 'read_uncommitted' : (configured.isolation ?? 'read_committed');
  const keepsAborted = options.filter?.asksForAborted;
  if (keepsAborted === true && isolation !== 'read_committed')
    throw new UsageError('is:aborted needs read_committed, because brokers name aborted transactions only then');
  return {
    ...configured,
    partitions,
    isolation,
    keepsAborted,
    offsetReset: usesReset || configured.offsetReset === 'none' ? configured.offsetReset : undefined,
    start: given ?? reset ?? 'earliest',
    end: follows ? undefined : positionOf(until ?? 'latest'),
  };
}
