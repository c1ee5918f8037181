import { execFileSync, spawnSync } from 'node:child_process';
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { broker } from '../support/broker.ts';
import { COMMAND } from '../support/command.ts';
import { fc } from '../support/fast-check.ts';
import { fileWith, newFolder, script, scriptsFor } from '../support/kafka-script.ts';

describe('the program', () => {
  function outputAs(name: string, ...args: string[]): string {
    const link = join(newFolder(), name);
    symlinkSync(COMMAND, link);
    return execFileSync(process.execPath, [link, ...args], { encoding: 'utf8' });
  }

  test('runs the script that its name or its first argument names', () => {
    expect(outputAs('kafka-topics', '--version')).toBe('4.4.0\n');
    expect(outputAs('kafka-storage.sh', 'random-uuid')).toMatch(/^[\w-]{22}\n$/);
    expect(outputAs('ottla', 'kafka-acls.sh', '--version')).toBe('4.4.0\n');
  }, 60_000);

  test('is ottla under any other name, and its help leads to the scripts', () => {
    expect(outputAs('kafka-broker', '--help')).toContain('ottla kafka-scripts');
  }, 60_000);

  test('names a script that it does not have', () => {
    const { status, stderr } = spawnSync(process.execPath, [COMMAND, 'kafka-jmx'], { encoding: 'utf8' });
    expect([status, stderr]).toEqual([1, expect.stringContaining('does not have the script kafka-jmx')]);
  }, 60_000);
});

test('kafka-run-class runs a script by the present and the former name of its class', async () => {
  const { bootstrapServers } = await broker({ records: { orders: ['a', 'b'] } });
  const run = (start: string) =>
    script(`run-class ${start} --broker-list ${bootstrapServers} --topic orders --time -1`);
  for (const start of ['org.apache.kafka.tools.GetOffsetShell', '-name x -loggc kafka.tools.GetOffsetShell'])
    expect(await run(start)).toMatchObject({ code: 0, out: 'orders:0:2\n' });
  expect(await run('com.example.GetOffsetShell')).toMatchObject({
    code: 1,
    err: expect.stringContaining('Could not find'),
  });
});

test.each([
  ['2025-03-04T12:00:00.654321', /ParseException/],
  ['2025-02-30T12:00:00.000', /ParseException/],
  ['2025-3-4T12:0:0.654', /orders +0 +1\n/],
])('kafka-consumer-groups refuses or reads the time %s as the original does', async (time, printed) => {
  const orders = [0, 1, 20].map((minute) => ({ value: 'x', timestamp: Date.UTC(2025, 2, 4, 12, minute) }));
  const run = scriptsFor(
    await broker({ topics: [{ name: 'orders', config: { 'retention.ms': -1 } }], records: { orders } }),
  );
  const { out } = await run(`consumer-groups --reset-offsets --group g --topic orders --to-datetime ${time}`);
  expect(out).toMatch(printed);
});

describe('flags', () => {
  test('every script has a help text, and refuses an unknown flag by name', async () => {
    const names = (await script('scripts')).out.match(/(?<=^kafka-).*/gm) ?? [];
    expect(names).toContain('topics');
    // A wrong check of its flags would stop the brokers of other tests.
    for (const name of names.filter((each) => each !== 'server-stop')) {
      const { out, err } = await script(`${name} --help`);
      expect(out + err).toContain(`usage: kafka-${name} `);
      expect(await script(`${name} --nonsense`)).toEqual({
        code: 1,
        out: '',
        err: expect.stringContaining('nonsense is not a recognized option'),
      });
    }
  });

  test.each(['-list -topic a', '--list=yes --topic=a', 'word --list --topic a -- --nonsense'])(
    'kafka-topics reads %s as jopt-simple does',
    async (line) => {
      const run = scriptsFor(await broker({ topics: ['a', 'b'] }));
      expect(await run(`topics ${line}`)).toEqual({ code: 0, out: 'a\n', err: '' });
    },
  );

  test.each(['version-mapping -r3.9', 'version --rel=3.9', 'version-mapping -r 4.0 -r 3.9'])(
    'kafka-storage reads %s as argparse4j does',
    async (line) => {
      expect((await script(`storage ${line}`)).out).toMatch(/^metadata.version=21 \(3.9\)\n/);
    },
  );

  test.each([
    ['topics --list --zookeeper zk', 'use --bootstrap-server'],
    ['topics --list --create', 'exclude each other: --list, --create'],
    ['topics --list --topic', 'topic requires an argument'],
    ['console-consumer --topic a --formatter my.Formatter', 'my.Formatter is not supported'],
    ['console-consumer --topic a --key-deserializer my.Class', 'my.Class is not supported'],
    ['console-producer --topic a --line-reader my.Reader', 'my.Reader is not supported'],
    ['configs --alter --topic a --add-config a=b,c', 'needs brackets'],
  ])('%s is refused', async (line, reason) => {
    expect(await scriptsFor(await broker())(line)).toEqual({ code: 1, out: '', err: expect.stringContaining(reason) });
  });

  test('any value of a flag ends with a result or a message', async () => {
    const run = scriptsFor(await broker({ topics: ['a'] }));
    const reset = 'consumer-groups --reset-offsets --group g --topic a';
    const start = fc.constantFrom(
      'storage ',
      'storage version-mapping -',
      'storage feature-dependencies -f ',
      'topics --list -',
      'topics --describe --topic ',
      'topics --create --topic b --replica-assignment ',
      'get-offsets --topic-partitions ',
      'configs --alter --user u --add-config ',
      'acls --add --cluster --allow-principal ',
      `${reset} --by-duration `,
      `${reset} --to-datetime `,
      `${reset} --to-latest --topic `,
      `${reset} --from-file `,
    );
    const piece = fc.constantFrom(...'-=,:[]("* aPTH1é', '99999999999', '__proto__', 'SCRAM-SHA-256');
    await fc.assert(
      fc.asyncProperty(start, fc.string({ unit: piece, maxLength: 6 }), async (line, text) => {
        const { code, out, err } = await run(line + (line.endsWith('file ') ? fileWith(text) : text));
        expect(code === 0 || out + err !== '').toBe(true);
      }),
      { numRuns: 300 },
    );
  }, 60_000);
});
