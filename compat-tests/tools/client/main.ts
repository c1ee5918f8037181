/** Runs the checks of test/client with Apache Kafka, because a fault that Ottla's client and broker share would stay hidden. */
import { parseArgs } from 'node:util';
import { systemClock } from '../../../src/base/index.ts';
import { Client, networkTransport } from '../../../src/client/index.ts';
import { connectTcp } from '../../../src/adapters/network/index.ts';
import { accountChecks, accountConfig } from '../../../test/client/account-checks.ts';
import { adminChecks } from '../../../test/client/admin-checks.ts';
import { recordChecks } from '../../../test/client/record-checks.ts';
import { brokerConfig, Stage } from '../../../test/client/stage.ts';
import { Broker } from '../../support/brokers.ts';
import { Tally } from '../../support/tally.ts';
import { commandChecks } from './commands.ts';
import { exportCheck } from './export.ts';

const { values: options } = parseArgs({ options: { only: { type: 'string', default: '' } } });
const tally = new Tally('client');

const broker = await Broker.start('apache', { ...brokerConfig, ...accountConfig });
try {
  const transport = networkTransport([{ host: '127.0.0.1', port: broker.port }], connectTcp);
  for (const [what, run] of [
    ...adminChecks,
    ...recordChecks,
    ...accountChecks,
    ...commandChecks(broker.address),
    exportCheck(broker.address),
  ]) {
    if (!what.includes(options.only)) continue;
    const stage = new Stage(new Client({ transport, clock: systemClock }));
    await tally.check(what, () => run(stage), 300_000);
    await stage.close();
  }
} finally {
  await broker.dispose();
}
tally.close();
process.exit();
