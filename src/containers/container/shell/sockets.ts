/** Bash's `/dev/tcp/HOST/PORT`: a script can open it, write one request, and read the reply once. */
import type { InMemoryFs } from 'just-bash/browser';
import type { Programs } from '../model/calls.ts';
import { replyTo } from '../model/replies.ts';
import { nameOf, nodesOf, textOf, type Command, type Script, type Statement, type Word } from './syntax.ts';

const SOCKET = /^\/dev\/tcp\/([^/]+)\/(\d+)$/;

/**
 * just-bash reads a file when it is opened, so a read of the descriptor becomes a read of the path. Returns the statements that
 * would read a reply in parts.
 */
export function redirectSockets(script: Script): Set<Statement> {
  const open = new Map<string, { readonly path: Word; reads: number }>();
  const refused = new Set<Statement>();
  const all = nodesOf(script);
  const inLoops = new Set(
    nodesOf(all.flatMap((each) => ('condition' in each && each.type !== 'If' ? [each.condition, each.body] : []))),
  );
  for (const statement of all.filter(({ type }) => type === 'Statement') as Statement[])
    for (const command of statement.pipelines.flatMap(({ commands }): Command[] => commands))
      for (const redirection of command.redirections) {
        const { operator, fd, target } = redirection;
        const text = target.type === 'Word' ? textOf(target) : '';
        if (operator === '<>' && text.startsWith('/dev/tcp/')) open.set(`${fd}`, { path: target as Word, reads: 0 });
        const socket = operator === '<&' ? open.get(text) : undefined;
        if (socket === undefined) continue;
        if (++socket.reads > 1 || (nameOf(command) === 'read' && inLoops.has(command))) refused.add(statement);
        Object.assign(redirection, { operator: '<', target: socket.path });
      }
  return refused;
}

/** The files as one command sees them. @param onUnknown is called for a reply that Ottla does not know, and returns what stands for it */
export function withSockets(files: InMemoryFs, programs: Programs, onUnknown: () => string): InMemoryFs {
  const sent = new Map<string, string>();
  return new Proxy(files, {
    get(_, method: string) {
      const member = (files as unknown as Record<string, (...args: unknown[]) => unknown>)[method];
      if (typeof member !== 'function' || /Sync$|^(resolvePath|getAllPaths)$/.test(method)) return member;
      return async (path: string, ...rest: unknown[]) => {
        const [, host, port] = SOCKET.exec(path) ?? [];
        if (host === undefined) return member(path, ...rest);
        const address = { host, port: Number(port) };
        if (programs.listenerAt(address) === undefined) throw new Error(`${path}: Connection refused`);
        const before = sent.get(path) ?? '';
        // just-bash opens with `readFile`, writes all text so far with `writeFile`, and reads with `readFileBytes`.
        if (/^(read|write)File/.test(method)) sent.set(path, method === 'writeFile' ? String(rest[0]) : '');
        if (method !== 'readFileBytes') return member('/dev/null', ...(method.endsWith('File') ? [''] : []));
        return Buffer.from((await replyTo(before, address, programs)) ?? onUnknown()).toString('latin1');
      };
    },
  });
}
