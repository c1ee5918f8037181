import { deepEqual, equal } from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { numbers, type Check } from '../../../test/client/stage.ts';
import { reference, repository } from '../../support/brokers.ts';

/** Compares `ottla produce` and `ottla consume` with Java's producer and consumer. */
export function commandChecks(address: string): Check[] {
  const runner =
    (program: string, first: string, prefix = '') =>
    async (line: string, input = ''): Promise<string[]> => {
      const running = promisify(execFile)(program, [
        first,
        ...(prefix + line).split(' '),
        '--bootstrap-server',
        address,
      ]);
      running.child.stdin?.end(input);
      return (await running).stdout.trim().split('\n').sort();
    };
  const ottla = runner(process.execPath, join(repository, 'dist/cli/main.js'));
  const apache = runner(reference, 'tool', 'org.apache.kafka.tools.');
  const values = numbers(100).map((n) => `value ${n}`);
  const input = values.map((value, n) => `key ${n}\t${value}\n`).join('');
  return [
    [
      "keys get the partitions of Java's producer, and a copy equals its original",
      async (stage) => {
        const [java, own, copy] = await Promise.all(['java', 'own', 'copy'].map((name) => stage.createTopic({ name })));
        await apache(
          `ConsoleProducer --topic ${java} --reader-property parse.key=true --compression-codec snappy`,
          input,
        );
        await ottla(`produce ${own} -K \t`, input);
        const placed = await ottla(`consume ${java} --format %p,%o,%k,%v\n`);
        equal(placed.length, 100);
        deepEqual(await ottla(`consume ${own} --format %p,%o,%k,%v\n`), placed);
        await ottla(`produce ${copy} --json`, (await ottla(`consume ${java} --json`)).join('\n'));
        deepEqual(
          await ottla(`consume ${copy} --last 100 --format %p,%T,%k,%v\n`),
          await ottla(`consume ${java} --format %p,%T,%k,%v\n`),
        );
      },
    ],
    [
      "a group passes from ottla consume to Java's consumer and back",
      async (stage) => {
        const name = await stage.createTopic();
        await ottla(`produce ${name} -K \t -z lz4`, input);
        const read = [
          await ottla(`consume ${name} --group ${name} --max 10`),
          await apache(`consumer.ConsoleConsumer --topic ${name} --group ${name} --max-messages 50`),
          await ottla(`consume ${name} --group ${name} -X group.protocol=consumer`),
        ];
        deepEqual(
          read
            .flat()
            .filter((line) => line.startsWith('value'))
            .sort(),
          values.toSorted(),
        );
      },
    ],
  ];
}
