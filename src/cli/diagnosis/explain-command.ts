import { Command, Option } from 'commander';
import { formatAddress } from '../../adapters/http/index.ts';
import { ownCluster } from '../../start/project/index.ts';
import { printError } from '../../start/process/index.ts';
import { controlAddress, controlEndpoint, controlTokenOption } from '../start/control-options.ts';
import { allowOption, checkKinds } from '../start/finding-options.ts';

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
          new Option(
            '--control <address>',
            "the address given to `ottla start --control` (default: that of the project's broker)",
          )
            .env('OTTLA_CONTROL_URL')
            .argParser((text) => controlAddress(text.trim().replace(/^http:\/\/|\/$/g, ''))),
        )
        .addOption(controlTokenOption()),
    );
  return explain;
}

/** Rejects with a message for the user. */
async function controlApi(command: Command): Promise<{ readonly url: string; readonly token: string | undefined }> {
  const named = controlEndpoint(command);
  if (named !== undefined) return { url: `http://${formatAddress(named)}`, token: named.token };
  const own = await ownCluster(process.cwd(), process.env, '--control');
  const { controlUrl: url, controlToken: token } = own?.service ?? {};
  if (url !== undefined) return { url, token };
  throw new Error(
    own === undefined
      ? 'no broker was started in this folder: name one with --control HOST:PORT'
      : `the broker of the project in ${own.folder} has no control API: start it with --control 127.0.0.1:0`,
  );
}

async function printText(command: Command, operation: string, parameters: object): Promise<void> {
  let url: string | undefined;
  try {
    const { token, ...api } = await controlApi(command);
    url = api.url;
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
    const why = Error.isError(cause)
      ? `${cause.message}; start the broker with --control ${URL.parse(url ?? '')?.host}`
      : message;
    printError(new Error(url === undefined ? why : `${url}: ${why}`));
    process.exitCode = EXIT_FAILED;
  }
}
