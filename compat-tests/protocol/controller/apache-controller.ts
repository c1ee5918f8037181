import { execFileSync, spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { MetadataDelta } from '../../../src/metadata/delta.ts';
import { emptyImage, type MetadataImage } from '../../../src/metadata/image.ts';
import { TransactionFilter } from '../../../src/metadata/transaction-filter.ts';
import { decodeMetadataRecord } from '../../../src/wire/messages/index.ts';
import { batchesOf, recordsOf } from '../../../src/wire/records/index.ts';
import { answersApiVersions, freePort, reference } from '../../support/brokers.ts';
import { killAtExit } from '../../support/children.ts';

export const CLUSTER_ID = 'EQwzzqGbRfymgv3BSpszpw';

/** A controller of Apache Kafka without brokers, and the metadata that it has written. */
export class ApacheController {
  readonly port: number;
  image: MetadataImage = emptyImage(CLUSTER_ID);
  readonly #folder = mkdtempSync(join(tmpdir(), 'ottla-compat-'));
  readonly #transactions = new TransactionFilter();
  #endOffset = 0;

  private constructor(port: number) {
    this.port = port;
  }

  static async start(): Promise<ApacheController> {
    const controller = new ApacheController(await freePort());
    await controller.#start();
    return controller;
  }

  async #start(): Promise<void> {
    process.on('exit', () => rmSync(this.#folder, { recursive: true, force: true }));
    const properties = join(this.#folder, 'server.properties');
    const configs = {
      'process.roles': 'controller',
      'node.id': '100',
      'controller.quorum.voters': `100@127.0.0.1:${this.port}`,
      listeners: `CONTROLLER://127.0.0.1:${this.port}`,
      'controller.listener.names': 'CONTROLLER',
      'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT',
      'log.dirs': join(this.#folder, 'data'),
      // No periodic tasks: the requests alone determine the metadata.
      'broker.session.timeout.ms': '3600000',
      'auto.leader.rebalance.enable': 'false',
      'unclean.leader.election.interval.ms': '3600000',
      'metadata.max.idle.interval.ms': '0',
    };
    const lines = Object.entries(configs).map(([name, value]) => `${name}=${value}`);
    writeFileSync(properties, lines.join('\n'));
    const libs = execFileSync(reference, ['libs'], { encoding: 'utf8' }).trim();
    const java = ['-Xmx512m', '-cp', `${libs}/*`];
    execFileSync('java', [...java, 'kafka.tools.StorageTool', 'format', '-t', CLUSTER_ID, '-c', properties], {
      stdio: 'ignore',
    });
    killAtExit(spawn('java', [...java, 'kafka.Kafka', properties], { stdio: 'ignore' }));
    for (const end = Date.now() + 60_000; !(await answersApiVersions(this.port)); await sleep(200))
      if (Date.now() > end) throw new Error('the controller of Apache Kafka did not start');
    // It becomes the active controller slightly later.
    await sleep(2000);
    this.refresh();
  }

  /** Adds the metadata that the controller has written since the last call to `image`. */
  refresh(): void {
    const path = join(this.#folder, 'data/__cluster_metadata-0/00000000000000000000.log');
    const delta = new MetadataDelta(this.image);
    for (const batch of batchesOf(readFileSync(path))) {
      if (batch.baseOffset < this.#endOffset) continue;
      this.#endOffset = batch.lastOffset + 1;
      if (batch.isControl) continue;
      const records = [...recordsOf(batch, { maxBytes: 1 << 28 })].map(({ value }) =>
        decodeMetadataRecord(value ?? Buffer.alloc(0)),
      );
      for (const record of this.#transactions.pass(records)) delta.add(record);
    }
    this.image = delta.apply({ offset: this.#endOffset - 1, epoch: 1 });
  }
}
