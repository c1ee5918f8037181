/** `ottla status --env --user` */
import { PROJECT_FILE, type ProjectService } from '../../project/index.ts';
import {
  hasPassword,
  issueSignIn,
  javaProperties,
  readStoredClients,
  writeUserFiles,
  type ClientSignIn,
} from '../../client-settings/index.ts';
import { diskFileSystem, shellWord, systemClock, systemRandom } from '../../base/index.ts';
import { createClient, isKafkaError } from '../../client/index.ts';
import { ErrorCode } from '../../wire/index.ts';

/** Writes the files that the user's variables name. Rejects unless the broker takes the credentials. */
export async function prepareUser(service: ProjectService, user: string): Promise<ClientSignIn> {
  const { secureFolder, bootstrapServers } = service;
  if (!/^\P{C}{1,80}$/u.test(user) || user !== user.trim())
    throw new Error('--user needs a name of at most 80 characters, without control characters');
  const stored = secureFolder === undefined ? undefined : readStoredClients(secureFolder);
  if (secureFolder === undefined || stored === undefined || stored.way === 'tls')
    throw new Error('--user needs a broker with users: set `secure: true` under `cluster`, or start with --secure');
  const signIn = await issueSignIn(secureFolder, stored, user);
  if (hasPassword(signIn)) {
    const environment = { fs: diskFileSystem, clock: systemClock, random: systemRandom, environment: {} };
    const client = await createClient(javaProperties({ ...signIn, bootstrapServers }), environment, {
      timeoutMs: 10_000,
      failsFast: true,
    });
    await client
      .metadata([])
      .catch((error: unknown) => {
        const isRefused = isKafkaError(error) && error.code === ErrorCode.SASL_AUTHENTICATION_FAILED;
        throw isRefused
          ? new Error(
              `${user} has a password that Ottla does not know. Add it to \`users\` in ${PROJECT_FILE}, or run: ottla users delete ${shellWord(user)}`,
            )
          : error;
      })
      .finally(() => client.close());
  }
  writeUserFiles(secureFolder, stored, signIn);
  return signIn;
}
