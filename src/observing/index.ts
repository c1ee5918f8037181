/** What clients have done, as the brokers saw it, and the findings that follow from it. */
export type * from './api/index.ts';
export type { Check, CheckContext, CheckFactory } from './findings/check.ts';
export { describeFinding, describeFindings, listFindings } from './findings/describing.ts';
export { findingMethods, Findings, FindingsError, type Archive } from './findings/findings.ts';
export { junitXml } from './findings/junit.ts';
export { FINDING_KINDS, LONG_RUNNING_NOTE, withoutAllowed } from './findings/kinds.ts';
export { contentOf, mapRecords } from './findings/record-contents.ts';
export { Report } from './findings/report.ts';
export { watchFindings } from './findings/run-report.ts';
export {
  dataBatches,
  isAborted,
  placeKey,
  placeName,
  type Place,
  type StoredRecords,
} from './traffic/stored-records.ts';
export type { NamedTopic } from '../server/index.ts';
export { libraryOf, type Link, type SeenRequest } from './traffic/clients.ts';
export { Exchange, type TopicNames } from './traffic/exchange.ts';
export { GroupHistory } from './traffic/group-history.ts';
export { firstBatchIn, partitionsProduced } from './traffic/produced.ts';
export { fitsName, resembles, stableName } from './traffic/varying-names.ts';
export { nameDoubt, type NameDoubt } from './traffic/wrong-topic.ts';
export { isApplicationTopic } from './traffic/application-topics.ts';
export type { ObservedBrokers } from './traffic/observed-brokers.ts';
export type { Account } from './traffic/account.ts';
export { offsetsOf, type Delivery } from './traffic/fetches.ts';
export type { Member } from './traffic/group-members.ts';
export type { Commit, StartAtEnd } from './traffic/group-offsets.ts';
export type { Outcome } from './traffic/outcome.ts';
export { diagnose } from './on-demand.ts';
export { Counts, readCounts } from './usage/counts.ts';
export { coverageOf, describeCoverage } from './usage/coverage.ts';
