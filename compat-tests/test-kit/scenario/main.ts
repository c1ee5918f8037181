/**
 * Runs the programs of docs/examples/scenario, which must print the same lines. Those in Python and Java use the installed packages,
 * without Node on the path.
 */
import { deepStrictEqual } from 'node:assert';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { repository } from '../../support/brokers.ts';
import { install, installed, LIMIT_MS, run, withoutNode } from '../../support/installed.ts';
import { javaCommand } from '../../support/program.ts';
import { Tally } from '../../support/tally.ts';
import { kafkaClassPath, mavenJars } from '../../support/toolchain.ts';

/** The expected output of each program. */
const LINES = [
  'coffee was sent again after 2 errors',
  'tea was sent again after its answer was lost',
  'written: coffee, tea',
  'read: coffee, tea',
  'the consumer is still a member after 8 days',
  'records left: 0',
  'read: cake',
  'topics after the reset: 0',
];

const programFile = (file: string): string => join(repository, 'docs/examples/scenario', file);

const programs: Readonly<Record<string, () => Promise<string>>> = {
  'TypeScript, in process': () => run([process.execPath, programFile('scenario.ts')], repository),
  'Python, with the wheel': () =>
    run(['python', programFile('scenario.py')], tmpdir(), withoutNode(installed.pythonBin)),
  'Java, with the platform jar': async () => {
    const json = join(await mavenJars('com.grack:nanojson:1.10'), '*');
    const classPath = [installed.jar, installed.platformJar, json, await kafkaClassPath()].join(':');
    const { command, args } = javaCommand(classPath, programFile('Scenario.java'), []);
    return run([command, ...args], tmpdir(), withoutNode());
  },
};

const tally = new Tally('scenario');
await install();
await Promise.all(
  Object.entries(programs).map(([name, outputOf]) =>
    tally.check(name, async () => deepStrictEqual((await outputOf()).trimEnd().split('\n'), LINES), LIMIT_MS),
  ),
);
tally.close();
