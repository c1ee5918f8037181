import { Command } from 'commander';
import { messageOf, type Terminal } from '../../base/index.ts';
import { defineOn } from '../session/action.ts';
import type { Session } from '../session/session.ts';
import {
  differencesOf,
  driftOf,
  lineOf,
  readAllContents,
  wantedBy,
  type Difference,
} from '../../operations/contents/index.ts';
import { basename } from 'node:path';
import { PROJECT_FILE } from '../../project/index.ts';

/** The exit code of a preview that has found a difference. 1 and 2 mean that nothing was compared. */
const EXIT_DIFFERENT = 3;
/** The exit code if `--execute` could not remove a difference, such as a schema that the registry refuses. */
const EXIT_IMPOSSIBLE = 4;

const MARKS = { change: '+', impossible: '!', kept: ' ', drift: '~' } as const;

export function applyCommand(terminal: Terminal): Command {
  const command = new Command('apply')
    .description('preview or create the topics, configs, schemas, users, ACLs and quotas of a file; it deletes nothing')
    .argument('<file...>', 'contents in JSON or YAML (docs/testing/contents.md)')
    .option('--execute', 'make the changes; otherwise only show them, and exit with 3 if there are any')
    .option('--reset-passwords', 'also set the passwords of existing users to those of the file');
  return defineOn(terminal)(command, applyFiles);
}

interface ApplyOptions {
  readonly execute?: boolean;
  readonly resetPasswords?: boolean;
}

/** A change that fails does not stop the others. */
async function applyFiles(session: Session, files: readonly string[], options: ApplyOptions): Promise<void> {
  const { output, terminal } = session;
  const { execute: isExecuted = false, resetPasswords } = options;
  const all = await readAllContents(
    files,
    terminal.env,
    files.find((file) => basename(file) === PROJECT_FILE),
  );
  const wanted = wantedBy(all);
  const note = (text: string): void => output.note(text);
  for (const warning of wanted.warnings) note(`Warning: ${warning}`);
  const reservations = new Set<string>();
  const onTooFewBrokers = (): void =>
    void reservations.add('The cluster has too few brokers for the replicas of the file.');
  const cluster = { client: await session.client(), registry: () => session.registry(), note, onTooFewBrokers };
  const rules = await driftOf({ ...cluster, properties: await session.properties() }, all);
  if (rules.uncompared.length > 0)
    reservations.add(`The cluster does not show ${rules.uncompared.join(', ')}, so a drift there is unknown.`);
  const differences = [...(await differencesOf(cluster, wanted, resetPasswords)), ...rules.drift];
  const uncompared = Object.entries({
    records: all.some(({ records = {} }) => Object.keys(records).length > 0),
    groups: wanted.groups.size > 0,
    passwords: Object.keys(wanted.users).length > 0,
  }).flatMap(([name, isStated]) => (isStated ? name : []));
  if (uncompared.length > 0)
    reservations.add(`The file's ${uncompared.join(', ').replace(/, (?=\w+$)/, ' and ')} are not compared.`);
  const verdict =
    reservations.size === 0
      ? 'The cluster has everything that the file asks for.'
      : ['Nothing needs to change.', ...reservations].join(' ');
  const shown: Difference[] = [];
  for (const difference of differences)
    try {
      if (isExecuted && difference.kind === 'change') await difference.apply();
      shown.push(difference);
    } catch (error) {
      shown.push({ ...difference, kind: 'impossible', text: `failed to ${difference.text}: ${messageOf(error)}` });
    }
  const has = (kind: Difference['kind']): boolean => shown.some((each) => each.kind === kind);
  await output.result(
    { executed: isExecuted, differences: shown.map(({ kind, resource, text }) => ({ kind, resource, text })) },
    shown.map((each) => `${MARKS[each.kind]} ${lineOf(each)}`).join('\n'),
    has('change') || has('impossible') || has('drift') ? '' : verdict,
    has('drift')
      ? 'The cluster has drifted from the file in the lines with ~. This command changes no broker config.'
      : '',
    has('change') && isExecuted ? 'The changes with + are applied.' : '',
    has('change') && !isExecuted ? 'This is a preview. Add --execute to apply the changes with +.' : '',
  );
  if (has('change') && all.some(({ records, groups }) => (records ?? groups) !== undefined))
    output.note('The records and groups of the file are left out; only a start loads them, into new topics.');
  if (isExecuted && has('impossible')) output.fail('the cluster still differs from the file in the lines with !');
  else if (has('impossible') || (!isExecuted && has('drift'))) terminal.exitCode = EXIT_IMPOSSIBLE;
  else if (!isExecuted && has('change')) terminal.exitCode = EXIT_DIFFERENT;
}
