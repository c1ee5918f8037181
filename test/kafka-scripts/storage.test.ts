import { readdirSync } from 'node:fs';
import { afterEach, expect, test } from '@jest/globals';
import { endAll, ottla, ready } from '../support/command.ts';
import { fileWith, newFolder, SAVED_FORMS, script, scriptsFor } from '../support/kafka-script.ts';

afterEach(endAll);

const ID = 'MkU3OEVBNTcwNTJENDM2Qg';

const properties = (folder: string): string => `log.dirs=${folder}
node.id=7
listeners=SASL_PLAINTEXT://localhost:0,CONTROLLER://localhost:0
listener.security.protocol.map=SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT
inter.broker.listener.name=SASL_PLAINTEXT
sasl.enabled.mechanisms=SCRAM-SHA-512
sasl.mechanism.inter.broker.protocol=SCRAM-SHA-512
`;

test('a broker starts with the cluster id and the users of kafka-storage format', async () => {
  const config = fileWith(properties(newFolder()));
  expect(
    await script(`storage format -sc ${config} -t ${ID} -S SCRAM-SHA-512=[name=u,password="secret"]`),
  ).toMatchObject({ code: 0, out: expect.not.stringMatching(/secret|Key/) });
  const run = scriptsFor({ bootstrapServers: `localhost:${await ready(ottla(['start', '--properties', config]))}` });
  const signedIn = (password: string): string =>
    fileWith(
      `security.protocol=SASL_PLAINTEXT\nsasl.mechanism=SCRAM-SHA-512\nsasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="u" password="${password}";`,
    );
  expect((await run(`cluster cluster-id -c ${signedIn('secret')}`)).out).toBe(`Cluster ID: ${ID}\n`);
  expect(await run(`cluster cluster-id -c ${signedIn('wrong')}`)).toMatchObject({
    code: 1,
    err: expect.stringContaining('SaslAuthenticationException'),
  });
}, 60_000);

test.each(SAVED_FORMS)('a directory is formatted only once; configs in %s', async (_, saved) => {
  const config = fileWith(saved(properties(newFolder())));
  const format = `storage format -sc ${config} -t`;
  expect(await script(`storage info -c ${config}`)).toMatchObject({
    code: 1,
    out: expect.stringContaining('is not formatted'),
  });
  await script(`${format} ${ID}`);
  const info = await script(`storage info -c ${config}`);
  expect(info).toMatchObject({ code: 0, out: expect.stringContaining('node.id=7') });
  expect((await script(`${format} ${ID}`)).code).toBe(1);
  expect((await script(`${format} ${ID} -g`)).code).toBe(0);
  expect((await script(`${format} other -g`)).err).toContain('Invalid cluster.id');
  expect(await script(`storage info -c ${config}`)).toEqual(info);
});

test.each([
  '-s -r 2.8',
  '-s -f group.version=9',
  '-s -S SCRAM-SHA-256=[name=u,password=a,secret]',
  '-I 7@host',
  '-s --cluster-id=',
])('format %s writes nothing', async (flags) => {
  const folder = newFolder();
  expect(await script(`storage format -c ${fileWith(properties(folder))} -t ${ID} ${flags}`)).toEqual({
    code: 1,
    out: '',
    err: expect.not.stringContaining('secret'),
  });
  expect(readdirSync(folder)).toEqual([]);
});
