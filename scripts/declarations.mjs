// Writes the type declarations of the test kit. Each file is translated alone, which takes no check of the whole source.
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { posix } from 'node:path';

// `import` would also scan the large CommonJS file for its exports.
const ts = createRequire(import.meta.url)('typescript');

function declarationsOf(fileName) {
  const { outputText, diagnostics } = ts.transpileDeclaration(readFileSync(fileName, 'utf8'), {
    fileName,
    reportDiagnostics: true,
    compilerOptions: { stripInternal: true },
  });
  if (diagnostics.length > 0) throw new Error(ts.formatDiagnostics(diagnostics, ts.createCompilerHost({})));
  return outputText;
}

/** Declares `index.ts` and what its declarations import, which must be in `source` or below, for both kinds of modules. */
export function writeDeclarations(source, target) {
  const names = new Set(['index']);
  for (const name of names) {
    const text = declarationsOf(`${source}/${name}.ts`);
    for (const [, path] of text.matchAll(/(?:from|import\()\s*["']([^"']+)["']/g)) {
      const next = posix.join(posix.dirname(name), path.replace(/\.ts$/, ''));
      if (!path.startsWith('.') || next.startsWith('..'))
        throw new Error(`testing/${name}.d.ts refers to ${path}, which is not published`);
      names.add(next);
    }
    mkdirSync(`${target}/${posix.dirname(name)}`, { recursive: true });
    for (const extension of ['js', 'cjs'])
      writeFileSync(
        `${target}/${name}.d.${extension.replace('js', 'ts')}`,
        text.replaceAll(/(?<=(?:from |import\()["']\.[\w./-]+\.)ts(?=["'])/g, extension),
      );
  }
}
