import { spawn } from 'node:child_process';
import { text } from 'node:stream/consumers';
import { join } from 'node:path';
import { brokerConfigs, groupConfigs, topicConfigs, type ConfigDefinition } from '../../../src/config/index.ts';
import { repository } from '../../support/brokers.ts';
import type { Tally } from '../../support/tally.ts';
import { compiledJava } from '../../support/toolchain.ts';

const numbers =
  '0 1 -1 -2 -3 2 3 4 5 6 7 9 10 11 13 14 15 17 18 20 22 23 28 60 99 100 101 999 1000 1023 1024 4095 4096 10000 32767 ' +
  '32768 1048575 1048576 2097152 16777216 2147483647 2147483648 -2147483648 -2147483649 9223372036854775807 ' +
  '9223372036854775808 -9223372036854775808 -131072 -131073 +5 007 1_000 1e3 0x10 5L 5.0 .5 5. -.5 0.5 0.8 0.81 1.0 1.1 ' +
  '-0.1 1e-4 1f 0.5d';
const words =
  'abc true TRUE yes null * none all a,b a,,b a, , compact delete compact,delete Delete producer gzip GZIP zstd lz4 snappy ' +
  'uncompressed CreateTime LogAppendTime logappendtime latest earliest by_duration:PT1H by_duration:PT read_committed ' +
  'read_uncommitted 1:1 1:1,2:2 1:1, 1: PLAINTEXT SSL plaintext required requested broker controller broker,controller ' +
  'uniform range uniform,range simple consumer classic classic,consumer,streams,share TLSv1.2 TLSv1.2,TLSv1.3 ' +
  '1@localhost:9092 1@h:1,2@h:2 localhost:9092 127.0.0.1:5 org.apache.Foo disabled bidirectional upgrade downgrade ' +
  'DISABLED PEM JKS INFO DEBUG TRACE /data /data,/more SCRAM-SHA-256 GSSAPI GSSAPI,PLAIN DEFAULT https v';
const values = [...numbers.split(' '), ...words.split(' '), '', ' ', ' 5 ', ' false ', ' a , b ', ' delete , compact'];

/** Configs that are not compared, because Kafka validates them outside its config definitions. */
const excluded = new Set([
  'max.connections.per.ip.overrides',
  'leader.replication.throttled.rate',
  'follower.replication.throttled.rate',
  'replica.alter.log.dirs.io.max.bytes.per.second',
]);

const kinds: Readonly<Record<string, ReadonlyMap<string, ConfigDefinition>>> = {
  broker: brokerConfigs,
  topic: topicConfigs,
  group: groupConfigs,
};

/** Parses the same valid and invalid values for every config with Kafka's and with Ottla's definitions. The results must be equal. */
export async function compareValues(tally: Tally): Promise<void> {
  const cases = Object.entries(kinds).flatMap(([kind, table]) =>
    [...table.values()]
      .filter(({ name, type }) => type !== 'class' && type !== 'password' && !excluded.has(name))
      .filter(({ name }) => !/^(confluent|redpanda|ottla)\./.test(name))
      .flatMap((definition) => values.map((value) => ({ kind, definition, value }))),
  );
  const classPath = await compiledJava([join(repository, 'compat-tests/protocol/config/Values.java')]);
  const child = spawn('java', ['-Xmx256m', '-cp', classPath, 'Values'], { stdio: ['pipe', 'pipe', 'inherit'] });
  child.stdin.end(
    cases.map(({ kind, definition, value }) => JSON.stringify([kind, definition.name, value])).join('\n'),
  );
  const kafkaResults = (await text(child.stdout)).trimEnd().split('\n');
  const results = new Map<string, string[]>();
  cases.forEach(({ kind, definition, value }, index) => {
    const title = `the ${kind} config ${definition.name} parses values as in Apache Kafka`;
    const differences = results.get(title) ?? [];
    results.set(title, differences);
    const parsed = definition.parse(value);
    const ottlaResult = JSON.stringify('message' in parsed ? null : parsed.text);
    if (ottlaResult !== kafkaResults[index])
      differences.push(`'${value}': apache ${kafkaResults[index]}, ottla ${ottlaResult}`);
  });
  for (const [title, differences] of results) {
    if (differences.length === 0) tally.ok(title);
    else tally.fail(title, differences.slice(0, 5).join('; '));
  }
}
