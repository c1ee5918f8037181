/** One application for each client. It copies `orders` to `bills`, and sets only the address, the group and its protocol. */
import { fileURLToPath } from 'node:url';
import { repository } from '../../support/brokers.ts';
import { javaCommand, type Command } from '../../support/program.ts';
import * as toolchain from '../../support/toolchain.ts';

export interface Application {
  readonly name: string;
  readonly protocols: readonly string[];
  /** Whether it is built on the library of another application. Only the long form runs it. */
  readonly isWrapper?: true;
  /** Installs it. Bootstrap servers and group protocol follow the arguments. */
  readonly command: () => Promise<Command>;
}

const BOTH = ['classic', 'consumer'];
const CLASSIC = ['classic'];

const file = (name: string): string => fileURLToPath(new URL(name, import.meta.url));

const node = (library: string, { folder }: { readonly folder: string }): Command => ({
  command: process.execPath,
  args: [file('billing.cjs'), library, folder],
});

const python = async (library: string, version: string, extras = ''): Promise<Command> => ({
  command: await toolchain.pythonWith(library, library + extras, version),
  args: [file('billing.py'), library],
});

const java = async (main: string, libraries?: string): Promise<Command> =>
  javaCommand(await toolchain.compiledJava([file(`${main}.java`)], libraries), main, []);

const go = async (program: string): Promise<Command> => ({
  command: await toolchain.compiledGo(file('go'), program),
  args: [],
});

export const APPLICATIONS: readonly Application[] = [
  { name: 'kafkajs', protocols: CLASSIC, command: async () => node('kafkajs', { folder: repository }) },
  {
    name: 'Platformatic',
    protocols: BOTH,
    command: async () => node('platformatic', await toolchain.platformaticKafka()),
  },
  {
    name: 'Confluent for JavaScript',
    protocols: BOTH,
    isWrapper: true,
    command: async () => node('confluent', await toolchain.confluentJavascript()),
  },
  {
    name: 'Confluent for Python',
    protocols: BOTH,
    command: async () => ({
      command: (await toolchain.confluentPython()).python,
      args: [file('billing.py'), 'confluent-kafka'],
    }),
  },
  { name: 'aiokafka', protocols: CLASSIC, command: () => python('aiokafka', '0.15.0') },
  { name: 'kafka-python', protocols: CLASSIC, command: () => python('kafka-python', '3.0.13') },
  { name: 'FastStream', protocols: CLASSIC, isWrapper: true, command: () => python('faststream', '0.7.8', '[kafka]') },
  { name: 'Java', protocols: BOTH, command: () => java('JavaBilling') },
  {
    name: 'Spring',
    protocols: BOTH,
    isWrapper: true,
    command: async () =>
      java('SpringBilling', `${await toolchain.mavenJars('org.springframework.kafka:spring-kafka:4.2.0')}/*`),
  },
  { name: 'franz-go', protocols: BOTH, command: () => go('franz') },
  { name: 'Sarama', protocols: CLASSIC, command: () => go('sarama') },
  { name: 'kafka-go', protocols: CLASSIC, command: () => go('kafkago') },
];
