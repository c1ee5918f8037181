/** Parses source files for the house rules. */
import { posix } from 'node:path';
import ts from 'typescript';
import { moduleOf } from '../../scripts/modules.ts';

export interface Source {
  /** Relative to src. */
  readonly path: string;
  readonly module: string;
  readonly tree: ts.SourceFile;
  /** All nodes of the syntax tree. */
  readonly nodes: readonly ts.Node[];
  readonly imports: readonly Import[];
}

export interface Import {
  readonly node: ts.Node;
  /** A path relative to src, or the name of a package or of a module of Node. */
  readonly target: string;
  readonly isOwn: boolean;
}

export function parse(path: string, text: string): Source {
  const tree = ts.createSourceFile(path, text, ts.ScriptTarget.ES2023, true);
  const nodes: ts.Node[] = [];
  const visit = (node: ts.Node): void => {
    nodes.push(node);
    ts.forEachChild(node, visit);
  };
  visit(tree);
  const imports = nodes.flatMap((node) => {
    const name = importedName(node);
    if (name === undefined || !ts.isStringLiteralLike(name)) return [];
    const isOwn = name.text.startsWith('.');
    return [{ node, isOwn, target: isOwn ? posix.join(posix.dirname(path), name.text) : name.text }];
  });
  return { path, module: moduleOf(path), tree, nodes, imports };
}

function importedName(node: ts.Node): ts.Node | undefined {
  if (ts.isImportDeclaration(node) || ts.isExportDeclaration(node)) return node.moduleSpecifier;
  const isImportCall = ts.isCallExpression(node) && node.expression.kind === ts.SyntaxKind.ImportKeyword;
  return isImportCall ? node.arguments[0] : undefined;
}

export function at({ path, tree }: Source, node: ts.Node): string {
  return `src/${path}:${tree.getLineAndCharacterOfPosition(node.getStart()).line + 1}`;
}

/** Whether the node refers to a global, and not to a property or type with the same name. */
export function isGlobal(node: ts.Node, name: string): boolean {
  if (!ts.isIdentifier(node) || node.text !== name) return false;
  const { parent } = node;
  if (ts.isPropertyAccessExpression(parent) && parent.name === node)
    return parent.expression.getText() === 'globalThis';
  return !(ts.isPropertyAssignment(parent) && parent.name === node) && !ts.isTypeReferenceNode(parent);
}

/** Whether the node reads a property of a global, also by destructuring. */
export function isProperty(node: ts.Node, object: string, property: string): boolean {
  if (ts.isPropertyAccessExpression(node)) return node.name.text === property && node.expression.getText() === object;
  if (!ts.isBindingElement(node) || (node.propertyName ?? node.name).getText() !== property) return false;
  return node.parent.parent.initializer?.getText() === object;
}
