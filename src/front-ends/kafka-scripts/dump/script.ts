/** kafka-dump-log (Kafka's DumpLogSegments). */
import { extname } from 'node:path';
import { split } from '../java/text.ts';
import { scriptWithFlags } from '../script.ts';
import type { Session } from '../session.ts';
import { flags, type DumpOptions } from './flags.ts';
import { dumpOffsetIndex, dumpProducers, dumpTimeIndex, dumpTransactionIndex } from './indexes.ts';
import { dumpSegment } from './segments.ts';

type Dump = (path: string, session: Session, options: DumpOptions) => Promise<void> | void;

const DUMPS: ReadonlyMap<string, Dump> = new Map<string, Dump>([
  ['.log', dumpSegment],
  ['.checkpoint', dumpSegment],
  ['.index', dumpOffsetIndex],
  ['.timeindex', dumpTimeIndex],
  ['.snapshot', dumpProducers],
  ['.txnindex', dumpTransactionIndex],
]);

export const kafkaDumpLog = scriptWithFlags({
  purpose: 'Prints the files in the folder of a partition.',
  flags,
  async run(options: DumpOptions, session) {
    for (const given of split(options.required('files'), ',')) {
      // As Java's File prints it.
      const path = given.replace(/\/{2,}/g, '/');
      session.print(`Dumping ${path}`);
      const dump = DUMPS.get(extname(path));
      if (dump === undefined) session.warn(`Ignoring unknown file ${path}`);
      else await dump(path, session, options);
    }
  },
});
