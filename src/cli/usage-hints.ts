/** What to type instead, after a usage error. The words are those of Apache Kafka's scripts, of rpk and of kcat. */
import type { Command } from 'commander';

/** A pattern for the command, one for the unknown flag or subcommand, and the advice. The first match applies. */
type Hint = readonly [command: RegExp, word: RegExp, advice: string];

const HINTS: readonly Hint[] = [
  [/^(run|hunt)$/, /^-/, 'If that flag is for your command, write -- before the command: ottla $command -- npm test'],
  [/^start$/, /^--(override|set)$/, 'Use --config NAME=VALUE.'],
  [/^start$/, /^(-n|--nodes)$/, 'Use --brokers COUNT.'],
  [/^start$/, /^--(daemon|background|wait)$/, 'Use --detach.'],
  [
    /^(topics|groups|configs|acls|users)( list)?$/,
    /^--(list|create|describe|delete)$/,
    'Write it as a command: ottla $group $name',
  ],
  [
    /^topics/,
    /^(--)?(alter|add-partitions)$/,
    'Use `ottla topics grow NAME -p COUNT` or `ottla configs set -t NAME NAME=VALUE`.',
  ],
  [/^topics/, /^(alter-config|--add-config)$/, 'Use: ottla configs set -t TOPIC NAME=VALUE'],
  [/^topics/, /^(produce|consume)$/, 'Use: ottla $word TOPIC'],
  [/^topics/, /^--(replicas|replication|rf)$/, 'Use --replication-factor.'],
  [/^topics/, /^--topic-config$/, 'Use --config.'],
  [/^(topics|produce|consume)/, /^(-t|--topic)$/, 'Write the topic without a flag: ottla $command orders'],
  [/^groups/, /^(-g|--group)$/, 'Write the group without a flag: ottla $command kitchen'],
  [/^groups/, /^(--reset-offsets|seek)$/, 'Use: ottla groups reset GROUP --to earliest --execute'],
  [/^groups/, /^--to-(earliest|latest)$/, 'Use --to earliest or --to latest.'],
  [/^groups/, /^--to-offset$/, 'Use --to OFFSET.'],
  [/^groups/, /^--to-datetime$/, 'Use --to-time TIME.'],
  [/^groups/, /^--(all-topics|all-groups|members|offsets|state)$/, 'Leave it out; that is the default.'],
  [/^consume$/, /^--(max-messages|num|count)$/, 'Use --max COUNT.'],
  [/^consume$/, /^--timeout-ms$/, 'Use --idle DURATION.'],
  [/^consume$/, /^--consumer(\.config|-property)$/, 'Use --command-config FILE or --property NAME=VALUE.'],
  [/^produce$/, /^--producer(\.config|-property)$/, 'Use --command-config FILE or --property NAME=VALUE.'],
  [/^produce$/, /^--(value|message)$/, 'Values come from stdin or from files: echo coffee | ottla produce orders'],
  [/^configs/, /^--entity-(type|name)$/, 'Use --topic NAME, --broker ID or --group NAME.'],
  [
    /^configs/,
    /^--(alter|add-config|delete-config)$/,
    'Use `ottla configs set -t TOPIC NAME=VALUE` or `ottla configs unset`.',
  ],
  [/^acls/, /^--(allow|deny)-principal$/, 'Use --principal, with --deny if needed.'],
  [/^acls/, /^--(add|remove)$/, 'Use `ottla acls create` or `ottla acls delete`.'],
  [/^users/, /^(create|add)$/, 'Use: ottla users set NAME'],
  [/^schemas/, /^(create|add)$/, 'Use: ottla schemas register SUBJECT FILE'],
  [/^apply$/, /^(-f|--file|--filename|--contents)$/, 'Write the file without a flag: ottla apply kafka.yaml'],
  [/^apply$/, /^(-y|--yes|--force)$/, 'Use --execute.'],
  [/^$/, /^(create|list|describe|delete)$/, 'Write the kind before the verb, as in: ottla topics $word'],
  [/^$/, /^consumer-groups?$/, 'Use: ottla groups'],
  [/^stop$/, /^(-v|--volumes|--no-backup|--purge|--clean)$/, 'Use --wipe.'],
  [/^$/, /^(health|info)$/, 'Use: ottla cluster health'],
  [/^$/, /^ps$/, 'Use: ottla status'],
  [/^$/, /^down$/, 'Use: ottla stop'],
  [/^$/, /^restart$/, 'Use `ottla stop`, and then `ottla start --detach` with your flags.'],
  [/^$/, /^(up|serve|server)$/, 'Use: ottla start'],
  [/^$/, /^version$/, 'Use: ottla --version'],
  [/^$/, /^(-b|--bootstrap-server|--brokers|--profile)$/, 'Write flags after the command: ottla topics list $word ...'],
  [
    /^(?!start|clone|restore)/,
    /^--(brokers?|broker-list|bootstrap|bootstrap-servers|server|zookeeper)$/,
    'Use --bootstrap-server HOST:PORT.',
  ],
  [/./, /^--dry-run$/, 'A command that has --execute shows only a preview without that flag.'],
];

/** The errors of commander after which the usage helps. Those of our own checks say what to do. */
const ABOUT_USAGE =
  /^error: (unknown (option|command)|missing required argument|too many arguments|required option|option .* argument missing)/;

function pathOf(command: Command): string[] {
  return command.parent === null ? [] : [...pathOf(command.parent), command.name()];
}

function adviceOn(path: readonly string[], word: string): string | undefined {
  const name = path.join(' ');
  return HINTS.find(([ofCommand, ofWord]) => ofCommand.test(name) && ofWord.test(word))?.[2]
    .replace('$command', name)
    .replace('$group', path[0] ?? '')
    .replace('$name', word.slice(2))
    .replace('$word', word);
}

export function withHint(command: Command, text: string): string {
  if (!ABOUT_USAGE.test(text)) return text;
  const path = pathOf(command);
  const word = /^error: unknown \w+ '([^'=]+)/.exec(text)?.[1] ?? '';
  // An unknown subcommand becomes an argument of `list`, and commander reports only the flags that follow it.
  const subcommand = path.at(-1) === 'list' ? command.args[0] : undefined;
  const advice = (/^\w/.test(subcommand ?? '') ? adviceOn(path, subcommand ?? '') : undefined) ?? adviceOn(path, word);
  const [error = '', guess] = text.trimEnd().split('\n(Did you mean');
  const hasOwnAdvice = guess !== undefined || /^error: unknown \w+ '[^']*'[:;] /.test(error);
  if (advice === undefined)
    return hasOwnAdvice
      ? text
      : `${error}\nUsage: ${['ottla', ...path, command.usage()].join(' ')}   (--help shows more)\n`;
  // After `run`, the flag can be a misspelt one of ours, or one of the user's command.
  return `${advice.startsWith('If') ? text.trimEnd() : error}\n${advice}\n`;
}
