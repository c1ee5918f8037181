import { Command, Option } from 'commander';
import { isError } from '../base/index.ts';
import { formatAddress, type HttpAddress } from '../adapters/http/index.ts';
import { printError } from '../launch/index.ts';
import { controlAddress, controlEndpoint, controlTokenOption } from './control-options.ts';
import { allowOption, checkKinds } from './finding-options.ts';

const EXIT_FAILED = 1;

/** `ottla explain`: sends a request to the control API of a broker that was started with `--control`. */
export function explainCommand(): Command {
  const group = new Command('group')
    .description('show why a consumer group rebalanced, how long it took, and which member was last')
    .argument('<name>', 'the group id')
    .action((name: string, _, command: Command) => printText(command, 'explain', { group: name }));
  const findings = new Command('findings')
    .description('show what clients have done that would hurt in production (docs/testing/findings.md)')
    .addOption(allowOption('--allow'))
    .action(async ({ allow }: { readonly allow?: readonly string[] }, command: Command) => {
      await checkKinds(command, allow);
      await printText(command, 'findings', { allow });
    });
  const explain = new Command('explain').description(
    'explain what happened in a broker that was started with --control',
  );
  for (const command of [group, findings])
    explain.addCommand(
      command
        .addOption(
          new Option('--control <address>', 'the address given to `ottla start --control`')
            .env('OTTLA_CONTROL_URL')
            .argParser((text) => controlAddress(text.trim().replace(/^http:\/\/|\/$/g, '')))
            .makeOptionMandatory(),
        )
        .addOption(controlTokenOption()),
    );
  return explain;
}

async function printText(command: Command, operation: string, parameters: object): Promise<void> {
  const { control } = command.opts<{ readonly control: HttpAddress }>();
  const token = controlEndpoint(command)?.token;
  const url = `http://${formatAddress(control)}`;
  try {
    const body = JSON.stringify(parameters);
    const response = await fetch(`${url}/${operation}`, {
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
