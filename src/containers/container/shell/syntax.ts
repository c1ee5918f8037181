/** Builds and reads the syntax trees of just-bash. */
import type { Bash } from 'just-bash/browser';

export type Script = ReturnType<Bash['transform']>['ast'];
export type Statement = Script['statements'][number];
export type Pipeline = Statement['pipelines'][number];
export type Command = Pipeline['commands'][number];
export type Simple = Extract<Command, { type: 'SimpleCommand' }>;
export type Group = Extract<Command, { type: 'Group' }>;
export type Word = Simple['args'][number];

/** The fields that are read from any node. just-bash exports no types of its nodes. */
export type Node = { readonly type: string; readonly operation?: Node | null; readonly timed?: boolean } & Partial<
  Record<'operator' | 'parameter' | 'content' | 'command' | 'terminator' | 'direction', string> &
    Record<'name' | 'value' | 'array' | 'body', unknown>
>;

export const STATUS: Word = { type: 'Word', parts: [{ type: 'ParameterExpansion', parameter: '?', operation: null }] };
export const literal = (value: string | number): Word => ({
  type: 'Word',
  parts: [{ type: 'Literal', value: `${value}` }],
});
export const simple = (name: string, ...args: Word[]): Simple => ({
  type: 'SimpleCommand',
  name: literal(name),
  args,
  assignments: [],
  redirections: [],
});
export const NOTHING = simple(':');
export const alone = (command: Command): Pipeline => ({ type: 'Pipeline', commands: [command], negated: false });
/** Joins by `&&`. */
export const statement = (...all: (Command | Pipeline)[]): Statement => ({
  type: 'Statement',
  pipelines: all.map((each) => (each.type === 'Pipeline' ? each : alone(each))),
  operators: all.slice(1).map(() => '&&'),
  background: false,
});
export const group = (...body: Statement[]): Group => ({ type: 'Group', body, redirections: [] });
export const subshell = (...body: Statement[]): Command => ({ type: 'Subshell', body, redirections: [] });

/** An expansion becomes `$` and the name of its variable. */
export const textOf = ({ parts }: Pick<Word, 'parts'>): string =>
  parts
    .map((part) => {
      if (part.type === 'DoubleQuoted') return textOf(part);
      if (part.type === 'Glob') return part.pattern;
      return 'value' in part ? part.value : `$${'parameter' in part ? part.parameter : ''}`;
    })
    .join('');

export const nameOf = (node: Node | undefined): string =>
  node?.type === 'SimpleCommand' && node.name !== null ? textOf(node.name as Word) : '';

export const isDeclaration = (node: Node): boolean => /^(local|declare|readonly)$/.test(nameOf(node));

/** The nodes of a tree, outer ones first. @param leaf the type of the nodes that are not looked into */
export function nodesOf(tree: unknown, leaf?: string): Node[] {
  if (typeof tree !== 'object' || tree === null) return [];
  const own = 'type' in tree ? [tree as Node] : [];
  if (leaf !== undefined && own[0]?.type === leaf) return own;
  return [...own, ...Object.values(tree).flatMap((each) => nodesOf(each, leaf))];
}
