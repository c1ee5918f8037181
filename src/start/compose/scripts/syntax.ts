/** Builds and reads the syntax trees of just-bash. */
import type { Bash } from 'just-bash/browser';

export type Script = ReturnType<Bash['transform']>['ast'];
export type Statement = Script['statements'][number];
export type Pipeline = Statement['pipelines'][number];
export type Command = Pipeline['commands'][number];
export type Simple = Extract<Command, { type: 'SimpleCommand' }>;
export type Word = Simple['args'][number];
export type Part = Word['parts'][number];

export const literal = (value: string): Word => ({ type: 'Word', parts: [{ type: 'Literal', value }] });
export const simple = (name: string, ...args: Word[]): Simple => ({
  type: 'SimpleCommand',
  name: literal(name),
  args,
  assignments: [],
  redirections: [],
});
export const alone = (command: Command): Pipeline => ({ type: 'Pipeline', commands: [command], negated: false });
export const listOf = (...pipelines: Pipeline[]): Statement => ({
  type: 'Statement',
  pipelines,
  operators: pipelines.slice(1).map(() => '&&'),
  background: false,
});
export const statement = (...commands: Command[]): Statement => listOf(...commands.map(alone));
export const group = (...body: Statement[]): Command => ({ type: 'Group', body, redirections: [] });
export const subshell = (...body: Statement[]): Command => ({ type: 'Subshell', body, redirections: [] });

export const outputOf = (command: Simple): Word => {
  const body: Script = { type: 'Script', statements: [statement(command)] };
  return {
    type: 'Word',
    parts: [{ type: 'DoubleQuoted', parts: [{ type: 'CommandSubstitution', body, legacy: false }] }],
  };
};

/** A text as one word that needs no quotes. */
export const encoded = (text: string): string => `x${Buffer.from(text).toString('hex')}`;
export const decoded = (word: string): string => Buffer.from(word.slice(1), 'hex').toString();

/** An expansion becomes `$` and the name of its variable. */
export const textOf = ({ parts }: Pick<Word, 'parts'>): string =>
  parts
    .map((part) => {
      if (part.type === 'DoubleQuoted') return textOf(part);
      if (part.type === 'Glob') return part.pattern;
      return 'value' in part ? part.value : `$${'parameter' in part ? part.parameter : ''}`;
    })
    .join('');

export const nameOf = (command: Command | undefined): string =>
  command?.type === 'SimpleCommand' && command.name !== null ? textOf(command.name) : '';

/** The nodes of this type in a tree, outer ones first. */
export function nodesOf<T extends { readonly type: string }>(tree: unknown, type: T['type']): T[] {
  if (typeof tree !== 'object' || tree === null) return [];
  const inner = Object.values(tree).flatMap((each) => nodesOf<T>(each, type));
  return 'type' in tree && tree.type === type ? [tree as T, ...inner] : inner;
}
