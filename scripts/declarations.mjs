// Writes the type declarations of the test kit. Each file is translated alone, which takes no check of the whole source.
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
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

/** The place of a source below the package's folder `testing`. Of other modules, only `contents-format` and a folder `api` are published. */
const publishedName = (name) =>
  /^test-kit\/(.*)/.exec(name)?.[1] ??
  /^contents-format\/.*/.exec(name)?.[0] ??
  /([\w-]+)\/api(\/.*)/.exec(name)?.slice(1).join('');

/** Declares the kit's `index.ts` and what its declarations import, for both kinds of modules. */
export function writeDeclarations(source, target) {
  const names = new Set(['test-kit/index']);
  for (const name of names) {
    const folder = posix.dirname(publishedName(name));
    const declarations = declarationsOf(`${source}/${name}.ts`);
    const publishedPath = (path) => {
      const imported = posix.join(posix.dirname(name), path.replace(/\.ts$/, ''));
      const next = publishedName(imported) === undefined ? imported.replace(/index$/, 'api/index') : imported;
      if (!path.startsWith('.') || !existsSync(`${source}/${next}.ts`) || publishedName(next) === undefined)
        throw new Error(`${name}.d.ts refers to ${path}, which is not published`);
      names.add(next);
      return posix.relative(folder, publishedName(next)).replace(/^(?!\.)/, './');
    };
    mkdirSync(`${target}/${folder}`, { recursive: true });
    for (const extension of ['js', 'cjs'])
      writeFileSync(
        `${target}/${publishedName(name)}.d.${extension.replace('js', 'ts')}`,
        declarations.replaceAll(/(?<=(?:from |import\()["'])[^"']+/g, (path) => `${publishedPath(path)}.${extension}`),
      );
  }
}
