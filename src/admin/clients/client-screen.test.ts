import { expect, test } from '@jest/globals';
import type { ClientFacts, Read } from './client-facts.ts';
import { clientReports, hasName } from './client-reports.ts';
import { applicationClients, clientScreen } from './client-screen.ts';

const NOW_MS = 60_000;

const client = (clientId: string, facts: Partial<ClientFacts>): ClientFacts => ({
  clientId,
  software: '',
  principal: 'User:ANONYMOUS',
  address: '127.0.0.1',
  connections: 1,
  lastApi: null,
  lastMs: NOW_MS,
  writes: [],
  reads: [],
  toldOffsets: [],
  members: [],
  groupWaits: [],
  refusals: [],
  ...facts,
});

const emptyRead = (topic: string): Read => ({
  topic,
  isOpen: true,
  hasGotRecords: false,
  hasSkippedAborted: false,
  hasAskedForEnd: false,
  partitions: [{ partition: 0, firstOffset: 0, hasEarlierRecords: false, isAtEnd: true }],
  transactions: [],
});

const refused = (topic: string): Partial<ClientFacts> => ({
  connections: 0,
  lastMs: 0,
  refusals: [{ api: 'Produce', error: 'MESSAGE_TOO_LARGE', topic, count: 1, firstMs: 0, lastMs: 0 }],
});

const reportsOf = (...clients: ClientFacts[]) => clientReports([{ clients, topics: [] }]);
const screenOf = (...clients: ClientFacts[]): string => clientScreen(reportsOf(...clients), NOW_MS);
const many = (create: (index: number) => ClientFacts): ClientFacts[] =>
  Array.from({ length: 50 }, (_, index) => create(index));

test('a refused write comes before consumers that only wait for the next record', () => {
  const idle = many((index) => client(`reader-${index}`, { reads: [emptyRead(`topic-${index}`)] }));
  expect(screenOf(...idle, client('shop', refused('invoices')))).toMatch(/^shop: gone[^]*And \d+ other clients/);
});

test('clients with the same refusal share one entry, and leave room for another problem', () => {
  const jobs = many((index) => client(`job-${index}`, refused('invoices')));
  expect(screenOf(...jobs, client('shop', refused('orders')))).toMatch(/also .*job-4 and 45 more\.\n\nshop: gone/);
});

test('a written topic that no client reads is named only if a client reads a similar one', () => {
  const writer = (topic: string) => client('shop', { writes: [{ topic, records: 1, lastMs: 0 }] });
  const reader = client('kitchen', { reads: [{ ...emptyRead('orders'), hasGotRecords: true }] });
  expect(screenOf(reader, writer('ordres'))).toMatch(/^shop[^]*No client has read ordres\. Did you mean orders/);
  expect(screenOf(reader, writer('orders')) + screenOf(reader, writer('invoices'))).not.toContain('unread');
});

test('a consumer that has skipped aborted records is not told that its topic is empty', () => {
  const reads = [{ ...emptyRead('orders'), hasSkippedAborted: true }];
  expect(screenOf(client('kitchen', { reads }))).toContain('only records of aborted transactions');
});

test("the fetchers of brokers and Ottla's finished commands are no applications", () => {
  const software = 'ottla broker';
  const command = client('ottla', { software, connections: 0, reads: [emptyRead('orders')] });
  expect(applicationClients(reportsOf(client('broker-1-fetcher-0', { software }), command))).toEqual([]);
});

test('a client is found by a part of its id or of a topic', () => {
  const reports = reportsOf(client('shop', refused('invoices')));
  const isFound = (text: string): boolean => reports.some((report) => hasName(report, text));
  expect(['sho', 'invoice', 'orders'].map(isFound)).toEqual([true, true, false]);
});
