/**
 * kafka-run-class and kafka-server-start beside the classes that the originals start. The shell scripts around those classes are not
 * in Kafka's jars; kafka-server-stop is only such a script.
 */
import { classOf, type Tool } from '../../clients/apache-tools/commands.ts';
import { cases, type Case } from './case.ts';

const LINES: Readonly<Partial<Record<Tool, string>>> = {
  'get-offsets': '--bootstrap-server SERVER --topic numbers',
  topics: '--bootstrap-server SERVER --list --topic numbers',
  storage: 'version-mapping',
  cluster: 'cluster-id -b SERVER',
  configs: '--version',
};

export const serverCases: readonly Case[] = [
  ...Object.entries(LINES).map(([tool, line]) => ({ line: `run-class ${classOf(tool as Tool)} ${line}` })),
  ...cases('run-class -name tool -loggc', `${classOf('groups')} --bootstrap-server SERVER --list --share`),
  ...['server-start', 'run-class kafka.Kafka'].flatMap((start) =>
    cases(
      start,
      `
      --version
      FOLDER/file~ --version
      FOLDER/file~ --help
      FOLDER/missing~
      FOLDER/file~ --override
      FOLDER/file~ --override node.id=one
      FOLDER/file~ -override=num.partitions=0
      FOLDER/file~ --nonsense`,
      {
        file: 'process.roles=broker,controller\nnode.id=1\nlisteners=PLAINTEXT://127.0.0.1:0\nlog.dirs=FOLDER/server~\n',
      },
    ),
  ),
];
