import { Command } from 'commander';
import { isError } from '../base/index.ts';
import { formatAddress, type HttpAddress } from '../http/index.ts';
import { printError } from '../launch/index.ts';
import { controlAddress, controlEndpoint, controlTokenOption } from './control-options.ts';

const EXIT_FAILED = 1;

/** `ottla explain group NAME`: sends a request to the control API of a broker that was started with `--control`. */
export function explainCommand(): Command {
  return new Command('explain')
    .description('explain what happened in a broker that was started with --control')
    .addCommand(
      new Command('group')
        .description('show why a consumer group rebalanced, how long it took, and which member was last')
        .argument('<name>', 'the group id')
        .requiredOption('--control <address>', 'the address given to `ottla start --control`', controlAddress)
        .addOption(controlTokenOption())
        .action(explainGroup),
    );
}

async function explainGroup(
  group: string,
  { control }: { readonly control: HttpAddress },
  command: Command,
): Promise<void> {
  const token = controlEndpoint(command)?.token;
  const url = `http://${formatAddress(control)}`;
  try {
    const body = JSON.stringify({ group });
    const response = await fetch(`${url}/explain`, {
      method: 'POST',
      headers: { 'content-type': 'application/json', ...(token !== undefined && { authorization: `Bearer ${token}` }) },
      body,
    });
    const answer = (await response.json()) as { readonly text?: string; readonly error?: string };
    if (answer.text === undefined)
      throw new Error(answer.error ?? `the control API responded with status ${response.status}`);
    process.stdout.write(`${answer.text}\n`);
  } catch (error) {
    const { message, cause } = error as Error;
    const why = isError(cause)
      ? `${cause.message}; start the broker with --control ${formatAddress(control)}`
      : message;
    printError(new Error(`${url}: ${why}`));
    process.exitCode = EXIT_FAILED;
  }
}
