import { Command } from 'commander';
import { DEFAULT_CONSOLE_PORT } from '../../settings/index.ts';
import { isLoopback, systemClock } from '../../base/index.ts';
import { sendsPlainPasswords } from '../../adapters/http/index.ts';
import { UsageError } from '../session/arguments.ts';
import { defineOn } from '../session/action.ts';
import type { Properties } from '../../config/index.ts';
import { listenForBrowsers } from '../../launch/index.ts';
import { openLog } from '../../process/index.ts';
import { consoleOptions } from '../start/console-options.ts';

interface Options {
  readonly port?: number;
  readonly host?: string;
  readonly origin?: readonly string[];
  readonly signIn?: true;
  readonly readOnly?: true;
  readonly connect?: string;
}

const WITH_PASSWORD = ['PLAIN', 'SCRAM-SHA-512', 'SCRAM-SHA-256'];
export const CREDENTIALS = /^(sasl\.jaas\.config|(schema\.registry\.)?basic\.auth\.user\.info)$/;

/** The mechanisms with which a password is tried, beginning with that of the properties. */
export const passwordMechanisms = (given: Properties): string[] => [
  ...new Set([
    ...WITH_PASSWORD.filter((name) => name === given.get('sasl.mechanism')?.toUpperCase()),
    ...WITH_PASSWORD,
  ]),
];

export const hasPlainPasswords = (given: Properties): boolean =>
  sendsPlainPasswords(given.get('security.protocol'), [given.get('sasl.mechanism')?.toUpperCase() ?? '']);

export function consoleCommand(): Command {
  const command = new Command('console').description('serve the web console').helpGroup('For any Kafka cluster:');
  for (const option of consoleOptions('')) command.addOption(option);
  command.option('--sign-in', 'ask each visitor for a user and a password, even if the client properties have them');
  return defineOn(process)(command, async (session, { port, host, origin, signIn, readOnly, connect }: Options) => {
    const given = await session.properties();
    const hasSasl = /^sasl_/i.test(given.get('security.protocol') ?? '');
    if (signIn === true && !hasSasl)
      throw new UsageError('--sign-in needs security.protocol SASL_SSL or SASL_PLAINTEXT');
    const named = WITH_PASSWORD.filter((name) => name === given.get('sasl.mechanism')?.toUpperCase());
    const lacksAccount =
      hasSasl && !given.has('sasl.jaas.config') && (named.length > 0 || !given.has('sasl.mechanism'));
    const asks = signIn ?? lacksAccount;
    // Reports invalid properties now. The brokers may start later.
    if (!asks) await session.client();
    const target = {
      properties: asks ? new Map([...given].filter(([name]) => !CREDENTIALS.test(name))) : given,
      mechanisms: asks ? passwordMechanisms(given) : undefined,
      allowsPlainPasswords: hasPlainPasswords(given),
      registry: { ...(await session.registryPlace()), isOwn: false },
    };
    const flags = {
      consolePort: port,
      consoleHost: host,
      consoleOrigin: origin,
      consoleReadOnly: readOnly,
      consoleConnect: connect,
    };
    const { logger } = openLog({ logLevel: 'info' }, undefined);
    const { url } = await listenForBrowsers(flags, { target: () => target, logger }, DEFAULT_CONSOLE_PORT);
    const isLocal = isLoopback(host || 'localhost');
    if (asks && !isLocal)
      session.output.note('The console has no TLS: for other machines, put a proxy with TLS before it.');
    if (!asks && (hasSasl || !isLocal))
      session.output.note(
        `${isLocal ? 'Programs on this machine' : 'Other machines'} can use the console without signing in, with the rights of this command.`,
      );
    await session.output.result({ url }, `The console is on ${url}`);
    await new Promise((stopped) => session.stopSignal().addEventListener('abort', stopped));
    // Requests of browsers may still wait for brokers.
    systemClock.endOfTurn(() => process.exit());
  });
}
