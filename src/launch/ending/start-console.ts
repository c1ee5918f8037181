import { isLoopback, type Logger } from '../../base/index.ts';
import { needsTls, openConsole, type ConsoleTarget, type OpenConsole } from '../../front-ends/console/index.ts';
import type { HttpSecurity } from '../../adapters/http/index.ts';
import { ListenError } from '../../server/index.ts';
import { DEFAULT_CONSOLE_PORT, type ConsoleFlags } from '../../settings/index.ts';
import type { RunningBrokers } from '../runners/running.ts';
import type { StartPlan } from '../plan/start-plan.ts';
import { httpRequiresSignIn } from '../../broker/index.ts';
import { hasSecurity } from './open-access.ts';
import type { OpenTool } from './ready-event.ts';

interface Served {
  readonly target: () => ConsoleTarget;
  readonly logger: Logger;
  readonly secure?: HttpSecurity['secure'];
}

/** Rejects with ListenError. */
export async function listenForBrowsers(
  flags: ConsoleFlags,
  served: Served,
  defaultPort: number,
): Promise<OpenConsole> {
  const { consoleHost, consolePort, consoleOrigin: allowedOrigins = [] } = flags;
  const address = { host: consoleHost || 'localhost', port: consolePort ?? defaultPort };
  const target = (): ConsoleTarget => ({
    ...served.target(),
    isReadOnly: flags.consoleReadOnly,
    connectUrl: flags.consoleConnect,
  });
  try {
    const opened = await openConsole({
      ...served,
      target,
      ...address,
      allowedOrigins,
      mayMove: consolePort === undefined,
    });
    return { ...opened, url: opened.url.replace(/\/\/(0\.0\.0\.0|\[::\]):/, '//localhost:') };
  } catch (cause) {
    throw new ListenError({ name: 'console', ...address }, cause as NodeJS.ErrnoException);
  }
}

export type StartedConsole = OpenConsole & OpenTool;

/** Rejects with ListenError only for an address that the user chose. */
export async function startConsole(
  { options: flags, settings }: StartPlan,
  { security, consoleTarget: target }: RunningBrokers,
  logger: Logger,
): Promise<StartedConsole | undefined> {
  if (flags.console === false) return undefined;
  const isLocal = isLoopback(flags.consoleHost || 'localhost');
  const endpoint = { host: '', port: 0, hasTls: needsTls(settings, isLocal), hasUsers: false };
  try {
    const secure = endpoint.hasTls ? (await security(endpoint))?.secure : undefined;
    // Brokers on free ports run side by side, so none takes the usual port.
    const defaultPort = flags.port === 0 || settings.listeners[0]?.port === 0 ? 0 : DEFAULT_CONSOLE_PORT;
    const opened = await listenForBrowsers(flags, { target, logger, secure }, defaultPort);
    const isOpen =
      (!isLocal || hasSecurity(settings)) &&
      !httpRequiresSignIn(settings.config, { ...endpoint, hasUsers: target().mechanisms !== undefined });
    const who = isLocal ? 'Programs on this machine' : 'Other machines';
    const warnings = isOpen ? [`${who} can use the console without signing in`] : [];
    return { ...opened, warnings };
  } catch (error) {
    if (!(error instanceof ListenError) || (flags.consolePort ?? flags.consoleHost) !== undefined) throw error;
    logger.warn(`the broker runs without the console: ${error.message}`);
    return undefined;
  }
}
