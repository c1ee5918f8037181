import { Command, Option } from 'commander';
import { formatAddress } from '../../adapters/http/index.ts';
import { sendLine } from '../../adapters/network/index.ts';
import { listFindings, withoutAllowed, type Finding, type FindingKind } from '../../observing/index.ts';
import { ownCluster, type DiagnosisEndpoint } from '../../start/project/index.ts';
import { printError } from '../../start/process/index.ts';
import { controlAddress, controlEndpoint, controlTokenOption } from '../start/control-options.ts';
import { allowOption, checkKinds } from '../start/finding-options.ts';

const EXIT_FAILED = 1;
/** The checks read the records that were written since the last call. */
const ANSWER_MS = 600_000;

interface Question {
  readonly group?: string;
  readonly allow?: readonly string[] | undefined;
}

/** `ottla explain`: asks the project's detached broker, or a control API. */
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
    "explain what happened in the project's broker, or in one with --control",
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
async function controlApi(
  command: Command,
): Promise<{ readonly url: string; readonly token: string | undefined } | DiagnosisEndpoint> {
  const named = controlEndpoint(command);
  if (named !== undefined) return { url: `http://${formatAddress(named)}`, token: named.token };
  const own = await ownCluster(process.cwd(), process.env, '--control');
  const { controlUrl: url, controlToken: token } = own?.service ?? {};
  if (url !== undefined) return { url, token };
  if (own?.service.diagnosis !== undefined) return own.service.diagnosis;
  throw new Error(
    own === undefined
      ? 'no broker was started in this folder: name one with --control HOST:PORT'
      : `the broker of the project in ${own.folder} collects nothing in the foreground: start it with -d, or with --control 127.0.0.1:0`,
  );
}

async function askDetached({ port, token }: DiagnosisEndpoint, { group, allow = [] }: Question): Promise<string> {
  const response = await sendLine(port, token + JSON.stringify({ group }), ANSWER_MS);
  if (response === '') throw new Error("the project's broker has closed the connection");
  const {
    findings,
    lines = [],
    error,
  } = JSON.parse(response) as { findings?: Finding[]; lines?: string[]; error?: string };
  if (error !== undefined) throw new Error(error);
  if (findings === undefined)
    return lines.join('\n') || `nothing has happened to group ${group} since the broker has started`;
  const shown = withoutAllowed(findings, allow as readonly FindingKind[]);
  return shown.length === 0 ? 'no findings' : listFindings(shown);
}

async function printText(command: Command, operation: string, parameters: Question): Promise<void> {
  let url: string | undefined;
  try {
    const api = await controlApi(command);
    if ('port' in api) return void process.stdout.write(`${await askDetached(api, parameters)}\n`);
    const { token } = api;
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
