/** kafka-server-start. Without -daemon, `cli` starts the broker in its own process instead of calling this script. */
import { join } from 'node:path';
import { prepareNamedFile, type Processes } from '../../../base/index.ts';
import { misuse } from '../failures.ts';
import { RELEASE, type Script } from '../script.ts';

export const kafkaServerStart =
  (processes: Processes): Script =>
  async (name, args, session) => {
    const [flag, file, ...overrides] = args;
    const usage = `usage: ${name} [-daemon] server.properties [--override property=value]*`;
    if (args.includes('--help')) misuse(usage);
    if (args.includes('--version')) return session.print(RELEASE);
    if (flag?.startsWith('--') === true)
      misuse(`${flag.slice(2)} is not a recognized option before the file\n${usage}`);
    if (flag !== '-daemon' || file === undefined || file.startsWith('-')) misuse(usage);
    // Checked now, because after the start only the log file would report a wrong name.
    session.properties(file);
    const folder = session.environment['LOG_DIR'] || join(session.terminal.cwd(), 'logs');
    const log = join(folder, 'kafkaServer.out');
    prepareNamedFile(log);
    await processes.startNode([process.argv[1] ?? '', 'kafka-server-start', file, ...overrides], log);
    session.warn(`The broker logs to ${log}.`);
  };
