import { afterEach, expect, test } from '@jest/globals';
import { unknownVariables } from '../../src/cli/start/unknown-variables.ts';
import { endAll, ottla, printed } from '../support/command.ts';

afterEach(endAll);

const START = ['start', '--memory', '--host', '127.0.0.1', '--port', '0', '--no-metrics', '--no-schema-registry'];
const WARNING = 'the variable OTTLA_STRIKT has no effect; did you mean OTTLA_STRICT?';

test.each([
  ['OTTLA_METRIC_LISTENER', '; did you mean OTTLA_METRICS_LISTENER?'],
  ['OTTLA_CONSOLE_PROT', '; did you mean OTTLA_CONSOLE_PORT?'],
  ['OTTLA_BOOTSTRAP_SERVERS', '; did you mean OTTLA_CLIENT_BOOTSTRAP_SERVERS?'],
  ['ottla_strict', '; did you mean OTTLA_STRICT?'],
  ['OTTLA_PORT', ''],
  ['OTTLA_LOG_LEVEL', ''],
])('%s gets a warning without its value', (variable, advice) => {
  expect(unknownVariables({ [variable]: 'secret' })).toEqual([`the variable ${variable} has no effect${advice}`]);
});

test.each([[['--version']], [['topics', '--help']], [['log', '--help']], [['kafka-topics', '--version']]])(
  'ottla %s warns once, and succeeds',
  async (args) => {
    const run = ottla(args, { env: { OTTLA_STRIKT: 'true' } });
    expect(await run.ended).toBe(0);
    expect(run.output().split(`ottla: ${WARNING}\n`)).toHaveLength(2);
  },
);

test('a cluster warns once, in the format of its log', async () => {
  const run = ottla([...START, '--brokers', '1'], { env: { OTTLA_STRIKT: 'true' } });
  await printed(run, /Ottla is ready/);
  const lines = run
    .output()
    .split('\n')
    .filter((line) => line.includes('OTTLA_STRIKT'));
  expect(lines.map((line) => JSON.parse(line) as unknown)).toMatchObject([{ msg: WARNING }]);
});

test('a broker starts without a warning among the variables of Kubernetes Services', async () => {
  const ofService = (name: string): [string, string][] => [
    [`${name}_SERVICE_HOST`, '127.0.0.1'],
    [`${name}_SERVICE_PORT`, '1'],
    [`${name}_SERVICE_PORT_KAFKA`, '1'],
    [`${name}_PORT`, 'tcp://127.0.0.1:1'],
    [`${name}_PORT_1_TCP`, 'tcp://127.0.0.1:1'],
    [`${name}_PORT_1_TCP_PROTO`, 'tcp'],
    [`${name}_PORT_1_TCP_PORT`, '1'],
    [`${name}_PORT_1_TCP_ADDR`, '127.0.0.1'],
  ];
  const run = ottla(START, { env: Object.fromEntries(['OTTLA', 'OTTLA_CONSOLE'].flatMap(ofService)) });
  await printed(run, /The console is on/);
  expect(run.output()).not.toContain('OTTLA_');
});
