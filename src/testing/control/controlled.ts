/** The broker of `ottla start --control`: a test broker with an HTTP API. */
import { systemClock } from '../../base/index.ts';
import type { Broker } from '../../broker/index.ts';
import { HttpListener, type HttpAddress } from '../../http/index.ts';
import { ListenError } from '../../server/index.ts';
import { readContents } from '../contents/contents.ts';
import { ControlledBroker, type TestBrokerSettings } from '../test-broker.ts';

const MAX_CONNECTIONS = 100;
/** Requests such as `waitForRecords` can take long. */
const TIMEOUT_MS = 600_000;

export interface Controlled {
  readonly broker: Broker;
  /** Port of the control API. */
  readonly port: number;
}

/**
 * Rejects with the errors of `startBroker`.
 * @param files initial contents, to which `reset` returns
 */
export async function startControlled(
  settings: Omit<TestBrokerSettings, 'security'>,
  listener: HttpAddress,
  files: readonly string[],
): Promise<Controlled> {
  const controlled = await ControlledBroker.start({ ...settings, security: undefined }, files.map(readContents));
  const http = new HttpListener({
    name: 'the control API',
    listener,
    maxConnections: MAX_CONNECTIONS,
    keepsAlive: true,
    timeoutMs: TIMEOUT_MS,
    load: async () => (await import('./control-app.ts')).controlApp(controlled).fetch,
    clock: systemClock,
    logger: settings.logger,
  });
  try {
    const port = await http.open();
    const close = async (): Promise<void> => {
      await http.close();
      await controlled.stop();
    };
    // A failed disk must not stop the process: it is part of the test, and a reset repairs it.
    return { broker: { ...controlled.current, failed: new Promise(() => {}), close }, port };
  } catch (cause) {
    await controlled.stop();
    throw new ListenError({ name: 'control', ...listener }, cause as NodeJS.ErrnoException);
  }
}
