import { resolve } from 'node:path';
import { Command } from 'commander';
import { counted, realPath, writeNamedFile, type Terminal } from '../../base/index.ts';
import { defineOn } from '../session/action.ts';
import { wholeNumber } from '../session/arguments.ts';
import type { Session } from '../session/session.ts';
import { exportCluster, readEarlierFile } from '../../operations/contents/index.ts';

const MAX_RECORDS = 10_000;

export function exportCommand(terminal: Terminal): Command {
  const command = new Command('export')
    .description('write the rules, topics, schemas, ACLs and quotas as a contents file, without passwords')
    .argument(
      '[file]',
      'a .yaml or .json file, which is created or updated; by default, YAML is printed (docs/starting/team-rules.md)',
    )
    .option('--records <count>', 'also write this many of the last records of each topic', wholeNumber(0, MAX_RECORDS))
    .option('--no-cluster', 'leave out the release, the sign-in and the broker configs (docs/starting/team-rules.md)');
  return defineOn(terminal)(command, exportToFile);
}

/** Writes nothing unless it has read everything that this user may read. */
async function exportToFile(
  session: Session,
  file: string | undefined,
  { records, cluster: hasCluster }: { readonly records?: number; readonly cluster: boolean },
): Promise<void> {
  const { output, terminal } = session;
  // A topic's name or a wrong completion of the shell in this place would replace an unrelated file.
  if (file !== undefined && !/\.(ya?ml|json)$/i.test(file))
    throw new Error(`${file} must end in .yaml or .json; without a file, the contents are printed`);
  const source = {
    client: await session.client(),
    properties: await session.properties(),
    registry: () => session.registry(),
    isRegistryNamed: (await session.properties()).has('schema.registry.url'),
    note: (text: string) => output.note(text),
  };
  const isJson = file === undefined ? output.isJson : !/\.ya?ml$/i.test(file);
  const earlier = file === undefined ? undefined : await readEarlierFile(resolve(terminal.cwd(), file));
  const { text, counts } = await exportCluster(source, { records, isJson, hasCluster, earlier });
  if (file === undefined) return void (await output.write(text));
  writeNamedFile(earlier === undefined ? resolve(terminal.cwd(), file) : realPath(earlier.path), text);
  const listed = Object.entries(counts).map(([noun, count]) => counted(count, noun));
  const json = Object.fromEntries(Object.entries(counts).map(([noun, count]) => [`${noun.toLowerCase()}s`, count]));
  await output.result({ file, ...json }, `Wrote ${listed.join(', ')} to ${file}.`);
}
