import { counted } from '../base/index.ts';
import type { StartOptions } from '../settings/index.ts';
import { printError } from '../process/index.ts';
import { type RunningBrokers, type TestBrokerReport } from '../launch/index.ts';

const EXIT_FAILED = 1;
const NO_CLIENT =
  'warning: no Kafka client has connected to the broker. Does the command use the address in KAFKA_BOOTSTRAP_SERVERS, and TLS if the broker has it? (docs/testing/run.md)';

/** Prints unused rules and a missing client, and what turbulence has done if the command has failed. Returns the exit code. */
export function printClosingReport(
  running: RunningBrokers,
  ofTests: readonly TestBrokerReport[],
  code: number,
  { cell, containers }: StartOptions,
): number {
  const { describeTurbulence, unusedFaults } = running;
  const hasHadClients = ofTests.length > 0 || running.hasHadClients?.();
  // A cache of test results, or a wrong address, would otherwise make each cell pass.
  const isUntested = cell !== undefined && ofTests.length === 0 && running.hasHadApplications?.() === false;
  if (isUntested)
    cell.addNote(
      `no Kafka client has connected${hasHadClients ? ", except Ottla's own commands, which have not written or read a record" : ''}`,
    );
  for (const rule of unusedFaults?.() ?? [])
    printError(new Error(`warning: this rule of --faults has changed no request, and so has tested nothing: ${rule}`));
  const done = describeTurbulence?.();
  if (done === undefined) {
    // From 126 on, the command has not started or was ended by a signal. The proxy has its own clients.
    if (code < 126 && hasHadClients === false && running.proxyUrl === undefined && containers !== true)
      printError(new Error(NO_CLIENT));
    return code === 0 && isUntested ? EXIT_FAILED : code;
  }
  if (code !== 0 && (ofTests.length === 0 || running.hasHadClients?.() === true)) process.stderr.write(`${done}\n`);
  if (code !== 0 && ofTests.length > 0) {
    const count = ofTests.reduce((sum, { disturbed }) => sum + disturbed, 0);
    process.stderr.write(`Turbulence has changed ${counted(count, 'request')} to the brokers of the tests.\n`);
  }
  if (code !== 0 || hasHadClients === true) return code;
  printError(
    new Error(
      'turbulence has tested nothing, because no client has connected. Connect the clients to the address in ' +
        'KAFKA_BOOTSTRAP_SERVERS, or to a test broker of Ottla (docs/testing/turbulence.md)',
    ),
  );
  return EXIT_FAILED;
}
