/** kafka-server-stop: signals the Ottla processes of this machine that run with a server.properties, or in the container image. */
import { constants } from 'node:os';
import { basename, resolve } from 'node:path';
import type { Processes, RunningProcess } from '../../../base/index.ts';
import { fail, isFailure, misuse } from '../failures.ts';
import { nameAndValue } from '../java/text.ts';
import { Options } from '../options/options.ts';
import { parseAsJopt } from '../options/parsing.ts';
import { helpText } from '../options/syntax.ts';
import type { Script } from '../script.ts';
import type { Session } from '../session.ts';

const syntax = {
  purpose: 'Stops the brokers and controllers that kafka-server-start has started. The variable SIGNAL replaces TERM.',
  flags: {
    'node-id <id>': 'only the node with this id',
    'process-role <roles>': 'only the nodes with exactly these process.roles; --node-id takes precedence',
  },
};

interface Server extends RunningProcess {
  /** Its server.properties. */
  readonly file: string | undefined;
}

/** Undefined for another program, and for `ottla start` with flags alone. */
function asServer(running: RunningProcess): Server | undefined {
  const [runtime = '', ...rest] = running.words;
  const [program = '', ...args] = rest.filter((_, at) => rest.slice(0, at + 1).some((word) => !word.startsWith('-')));
  if (!/^node(js)?$/.test(basename(runtime))) return undefined;
  const isLink = basename(program).startsWith('kafka-');
  if (!isLink && !/(^|\/)(ottla|cli\/main\.js)$/.test(program)) return undefined;
  const [command = '', ...words] = isLink && args[0] !== 'kafka-server-start' ? [basename(program), ...args] : args;
  if (/^kafka-server-start(\.sh)?$/.test(command)) return { ...running, file: words[0] };
  if (/^kafka-run-class(\.sh)?$/.test(command) && words.includes('kafka.Kafka'))
    return { ...running, file: words[words.indexOf('kafka.Kafka') + 1] };
  const at = command === 'start' ? words.findIndex((word) => /^--(properties|image)(=|$)/.test(word)) : -1;
  return at === -1 ? undefined : { ...running, file: nameAndValue(words[at] ?? '')[1] ?? words[at + 1] };
}

function configOf({ words, file, folder }: Server, name: string, session: Session): string | undefined {
  const override = words
    .map((word) => word.replace(/^--(override|config)=/, ''))
    .findLast((word) => word.startsWith(`${name}=`));
  if (override !== undefined) return nameAndValue(override)[1];
  try {
    return session
      .properties(file && resolve(folder ?? '.', file))
      .get(name)
      ?.trim();
  } catch (error) {
    if (!isFailure(error)) throw error;
    session.warn(`WARN: ${error.message}`);
    return undefined;
  }
}

export const kafkaServerStop =
  (processes: Processes): Script =>
  async (name, args, session) => {
    const options = new Options(parseAsJopt(args, syntax), 'last counts');
    if (options.has('help')) return session.print(helpText(name, syntax));
    const signal = `SIG${(session.environment['SIGNAL'] || 'TERM').toUpperCase().replace(/^SIG/, '')}`;
    const number = Object.entries(constants.signals).find(
      (each) => each[0] === signal || `SIG${each[1]}` === signal,
    )?.[1];
    if (number === undefined) misuse(`The variable SIGNAL names no signal: ${signal}`);
    if (options.has('node-id') && options.has('process-role'))
      session.print('When both node-id and process-role are provided, the value for node-id will take precedence');
    const all = (await processes.list()).flatMap((running) => asServer(running) ?? []);
    // The process of a local cluster stops its brokers itself.
    const servers = all.filter(({ parent }) => !all.some(({ pid }) => pid === parent));
    if (servers.length === 0) {
      session.print('No kafka server to stop');
      return 1;
    }
    const [config, wanted] = options.has('node-id')
      ? ['node.id', options.value('node-id')]
      : ['process.roles', options.value('process-role')];
    const chosen = servers.filter((server) => wanted === undefined || configOf(server, config, session) === wanted);
    if (chosen.length === 0) session.warn(`WARN: No running server has ${config}=${wanted}.`);
    const refused = chosen.filter(({ pid }) => !processes.signal(pid, number));
    return refused.length === 0
      ? 0
      : fail(`Not allowed to stop the processes ${refused.map(({ pid }) => pid).join(', ')}`);
  };
