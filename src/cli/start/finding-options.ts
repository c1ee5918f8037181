import { Option, type Command } from 'commander';

export const allowOption = (flag: string): Option =>
  new Option(`${flag} <kinds>`, 'leave out the findings of these kinds, separated by commas; repeatable').argParser(
    (text: string, earlier: readonly string[] | undefined) => [
      ...(earlier ?? []),
      ...text.split(',').flatMap((kind) => kind.trim() || []),
    ],
  );

/** Ends the command if a kind is unknown. */
export async function checkKinds(command: Command, kinds: readonly string[] = []): Promise<void> {
  if (kinds.length === 0) return;
  const known: readonly string[] = (await import('../../test-kit/index.ts')).FINDING_KINDS;
  const unknown = kinds.find((kind) => !known.includes(kind));
  if (unknown !== undefined) command.error(`error: there is no kind of finding '${unknown}', only ${known.join(', ')}`);
}
