import { Command, InvalidArgumentError } from 'commander';
import { parseAddress } from '../../base/index.ts';
import { printError } from '../../process/index.ts';

/** Exit codes: 3 if the answers differ. */
const EXIT = { failed: 1, different: 3 } as const;

/** `ottla trace FILE`: prints or replays requests that a test broker has recorded. */
export function traceCommand(): Command {
  return new Command('trace')
    .description('print recorded requests and answers, or replay the requests and compare the answers')
    .argument('<file>', 'a recording of a test broker, written by `saveRequests` (docs/testing/debugging.md)')
    .option(
      '--replay <host:port>',
      'send the requests to this broker; the exit code is 3 if its answers differ',
      address,
    )
    .action(trace);
}

function address(text: string): string {
  if (parseAddress(text) === undefined) throw new InvalidArgumentError('write it as host:port.');
  return text;
}

async function trace(file: string, { replay: to }: { readonly replay?: string }): Promise<void> {
  try {
    const { readRecording, replay, transcript } = await import('../../test-kit/index.ts');
    if (to === undefined) {
      process.stdout.write(`${transcript(readRecording(file))}\n`);
      return;
    }
    const differences = await replay(file, to);
    for (const { request, api, version, path, recorded, answered } of differences) {
      const values = `${JSON.stringify(recorded)} → ${JSON.stringify(answered)}`;
      process.stdout.write(`request ${request}, ${api} v${version}: ${path} ${values}\n`);
    }
    if (differences.length > 0) process.exitCode = EXIT.different;
    else process.stdout.write('all answers are the same\n');
  } catch (error) {
    printError(error as Error);
    process.exitCode = EXIT.failed;
  }
}
