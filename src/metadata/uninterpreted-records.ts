import type { MetadataRecord } from './record.ts';

/**
 * Records that this release does not interpret, such as registrations of controllers, in the order of the log. Snapshots
 * contain them unchanged, for later releases and for Apache Kafka in the same directory.
 */
export type UninterpretedRecords = readonly MetadataRecord[];

export const NO_UNINTERPRETED_RECORDS: UninterpretedRecords = [];

export const isRegistrationOf = ({ type, value }: MetadataRecord, controllerId: number): boolean =>
  type === 'RegisterControllerRecord' && value.controllerId === controllerId;

/** Adds a record. The registration of a controller replaces its earlier one, and its unregistration removes it. */
export function withUninterpretedRecord(records: UninterpretedRecords, record: MetadataRecord): UninterpretedRecords {
  if (record.type !== 'RegisterControllerRecord' && record.type !== 'UnregisterControllerRecord')
    return [...records, record];
  const others = records.filter((other) => !isRegistrationOf(other, record.value.controllerId));
  return record.type === 'RegisterControllerRecord' ? [...others, record] : others;
}
