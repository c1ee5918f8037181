/** A typing mistake gets the right spelling, or the usage. */
import { expect, test } from '@jest/globals';
import { ottla } from '../support/command.ts';

test.each([
  ['topics create --topic orders', 'ottla topics create orders'],
  ['topics create orders --replicas=3', '--replication-factor'],
  ['topics --list', 'ottla topics list'],
  ['topics --create --topic orders', 'ottla topics create'],
  ['consume orders --brokers localhost:1', '--bootstrap-server'],
  ['consume orders --from-beginning', 'starts at the beginning by default'],
  ['consume orders --folow', 'Did you mean --follow'],
  ['groups reset kitchen --to-earliest', '--to earliest'],
  ['run node --no-warnings -e 0', 'ottla run -- npm test'],
  ['schemas register order.avsc', 'Usage: ottla schemas register [options] <subject>'],
  ['run npm test --foo', 'ottla run -- npm test'],
  ['start kafka.yaml', '--contents kafka.yaml'],
  ['apply -f kafka.yaml', 'ottla apply kafka.yaml'],
  ['apply kafka.yaml --yes', 'Use --execute'],
  ['topics add-partitions orders --num 2', 'ottla topics grow'],
  ['groups seek kitchen --to start', 'ottla groups reset'],
  ['consumer-groups list', 'ottla groups'],
  ['health', 'ottla cluster health'],
  ['ps', 'ottla status'],
  ['stop -v', 'Use --wipe'],
  ['topics -b localhost:1 -b localhost:2', '--bootstrap-server is given twice; separate the brokers'],
  ['topics delete orders --profile test --profile live', '--profile is given twice'],
  ['consume orders --filter a --filter b', '--filter is given twice; join the searches'],
  ['consume orders --columns $.a --columns $.b', '--columns is given twice'],
  ['clone -b localhost:1 --voters 1,2,3 --voters 4,5,6', '--voters is given twice'],
])('ottla %s says: %s', async (line, advice) => {
  const run = ottla(line.split(' '));
  expect([await run.ended, run.output()]).toEqual([2, expect.stringContaining(advice)]);
});

test('an unknown subcommand gets the known ones, not the usage of one of them', async () => {
  const run = ottla(['topics', 'ls']);
  await run.ended;
  expect(run.output()).toMatch(/^ottla: unknown command 'ls'; topics has list, .*\n$/);
});

test('a word after a named subcommand is not called a command', async () => {
  const run = ottla(['cluster', 'health', '--wait', '15s']);
  await run.ended;
  expect(run.output()).toMatch(/^ottla: unexpected argument '15s'; cluster health takes none\n/);
});

test('the help lists everyday commands before those for recovery', async () => {
  const run = ottla(['--help']);
  await run.ended;
  expect(run.output()).toMatch(/\n {2}start .*\n {2}topics.*\n {2}apply .*For recovery:\n {2}log /s);
});
