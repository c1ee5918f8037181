import { join } from 'node:path';
import { javaCommand, type Command } from '../../support/program.ts';
import { compiledGo, compiledJava, confluentPython } from '../../support/toolchain.ts';

/** A program that reads, processes and writes in transactions. */
export interface Processor {
  readonly name: string;
  /** The number of inputs. `--long` uses forty times as many. */
  readonly inputs: number;
  /** @param args address, input topic, output topic, group, transactional id, records per transaction */
  command(args: readonly string[]): Promise<Command>;
}

const here = import.meta.dirname;

/** By the value of `--client`. */
export const processors: Readonly<Record<string, Processor>> = {
  java: {
    name: 'kafka-clients 4.4.0',
    inputs: 8000,
    command: async (args) => javaCommand(await compiledJava([join(here, 'Processor.java')]), 'Processor', args),
  },
  python: {
    name: 'confluent-kafka-python (librdkafka)',
    inputs: 8000,
    command: async (args) => ({
      command: (await confluentPython()).python,
      args: [join(here, 'processor.py'), ...args],
    }),
  },
  'franz-go': {
    name: 'franz-go',
    inputs: 4000,
    command: async (args) => ({ command: await compiledGo(join(here, 'go'), '.'), args }),
  },
};
