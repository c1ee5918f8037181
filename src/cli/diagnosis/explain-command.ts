import { Command, Option } from 'commander';
import { formatAddress } from '../../adapters/http/index.ts';
import { sendLine } from '../../adapters/network/index.ts';
import { printable, systemClock } from '../../base/index.ts';
import {
  applicationClients,
  clientReports,
  clientScreen,
  hasName,
  type ClientReport,
  type WatchedClients,
} from '../../admin/index.ts';
import {
  listFindings,
  LONG_RUNNING_NOTE,
  withoutAllowed,
  type Finding,
  type FindingKind,
} from '../../observing/index.ts';
import { ownCluster, type DiagnosisEndpoint } from '../../project/index.ts';
import { printError } from '../../process/index.ts';
import { controlAddress, controlEndpoint, controlTokenOption } from '../start/control-options.ts';
import { allowOption, checkKinds } from '../start/finding-options.ts';

const EXIT_FAILED = 1;
const ANSWER_MS = 30_000;
const NO_CLIENTS = 'No application has connected since the broker has started. `ottla status` shows its address.';

interface ControlApi {
  readonly url: string;
  readonly token: string | undefined;
}

/** Without a group, `explain` is about the clients. */
interface Question {
  readonly operation: 'explain' | 'findings';
  readonly group?: string;
  readonly allow?: readonly string[] | undefined;
}

/** With `--json`, a command prints this list. The history of a group has no such list. */
interface Answer {
  readonly text: string;
  readonly clients?: readonly ClientReport[];
  readonly findings?: readonly Finding[];
}

/** `ottla explain`: asks the project's detached broker, or a control API. */
export function explainCommand(): Command {
  const clients = new Command('clients')
    .description('show what each client writes and reads, which requests were refused, and why it is waiting')
    .argument('[name]', 'show only the clients whose id, topic or group contains this text')
    .option('--json', 'print all clients as JSON')
    .action((name: string | undefined, _, command: Command) => print(command, { operation: 'explain' }, name));
  const group = new Command('group')
    .description('show why a consumer group rebalanced, how long it took, and which member was last')
    .argument('<name>', 'the group id')
    .action((name: string, _, command: Command) => print(command, { operation: 'explain', group: name }));
  const findings = new Command('findings')
    .description('show what clients have done that would hurt in production (docs/testing/findings.md)')
    .addOption(allowOption('--allow'))
    .option('--json', 'print the findings as JSON')
    .action(async ({ allow }: { readonly allow?: readonly string[] }, command: Command) => {
      await checkKinds(command, allow);
      await print(command, { operation: 'findings', allow });
    });
  const explain = new Command('explain').description(
    "explain what happened in the project's broker, or in one with --control",
  );
  for (const command of [clients, group, findings])
    explain.addCommand(
      command
        .addOption(
          new Option(
            '--control <address>',
            "the address given to `ottla start --control` (default: the project's broker)",
          )
            .env('OTTLA_CONTROL_URL')
            .argParser((text) => controlAddress(text.trim().replace(/^http:\/\/|\/$/g, ''))),
        )
        .addOption(controlTokenOption()),
      { isDefault: command === clients },
    );
  return explain;
}

/** Rejects with a message for the user. */
async function controlApi(command: Command): Promise<ControlApi | DiagnosisEndpoint> {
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

async function askDetached({ port, token }: DiagnosisEndpoint, question: Question): Promise<Answer> {
  const response = await sendLine(port, token + JSON.stringify(question), ANSWER_MS);
  if (response === '') throw new Error("the project's broker has closed the connection");
  const { findings, lines, brokers, error } = JSON.parse(response) as {
    readonly findings?: Finding[];
    readonly lines?: string[];
    readonly brokers?: (WatchedClients | null)[];
    readonly error?: string;
  };
  if (error !== undefined) throw new Error(error);
  if (lines !== undefined)
    return { text: lines.join('\n') || `nothing has happened to group ${question.group} since the broker has started` };
  if (findings !== undefined) {
    const shown = withoutAllowed(findings, (question.allow ?? []) as readonly FindingKind[]);
    return { text: shown.length === 0 ? 'no findings' : listFindings(shown), findings: shown };
  }
  if (brokers?.includes(null)) {
    printError(new Error('a broker does not answer, so what it has seen is missing; see `ottla status`'));
    process.exitCode = EXIT_FAILED;
  }
  return { text: '', clients: clientReports(brokers?.filter((each) => each !== null) ?? []) };
}

async function askControl({ url, token }: ControlApi, { operation, ...parameters }: Question): Promise<Answer> {
  try {
    const response = await fetch(`${url}/${operation}`, {
      method: 'POST',
      headers: { 'content-type': 'application/json', ...(token !== undefined && { authorization: `Bearer ${token}` }) },
      body: JSON.stringify(parameters),
    });
    const answer = (await response.json()) as Partial<Answer> & { readonly error?: string };
    if (answer.text !== undefined) return answer as Answer;
    throw new Error(answer.error ?? `the control API responded with status ${response.status}`);
  } catch (error) {
    const { message, cause } = error as Error;
    const why = Error.isError(cause)
      ? `${cause.message}; start the broker with --control ${URL.parse(url)?.host}`
      : message;
    throw new Error(`${url}: ${why}`, { cause: error });
  }
}

/** Keeps the clients of applications that have the name, and describes those. */
function withClientsNamed(answer: Answer, name: string | undefined): Answer {
  if (answer.clients === undefined) return answer;
  const clients = applicationClients(answer.clients).filter((client) => hasName(client, name ?? ''));
  // As the default command, `clients` also gets a misspelt command as its name.
  if (name !== undefined && clients.length === 0)
    throw new Error(`no client has '${name}' in its id, topics or groups; the other commands are group and findings`);
  return { text: clientScreen(clients, systemClock.now()), clients };
}

async function print(command: Command, question: Question, name?: string): Promise<void> {
  try {
    const api = await controlApi(command);
    const answer = await ('port' in api ? askDetached(api, question) : askControl(api, question));
    const { text, clients, findings } = withClientsNamed(answer, name);
    const json = command.opts()['json'] === true && printable(JSON.stringify(clients ?? findings));
    process.stdout.write(`${json || text || NO_CLIENTS}\n`);
    if (findings !== undefined && 'port' in api) process.stderr.write(`${LONG_RUNNING_NOTE}\n`);
  } catch (error) {
    printError(error as Error);
    process.exitCode = EXIT_FAILED;
  }
}
