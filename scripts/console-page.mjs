// Bundles the page of the web console with its libraries.
import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { build } from 'esbuild';

const PAGE = 'src/front-ends/console/page';

/** Returns the text of each file by its path in dist/, and the paths of the bundled modules. `options` are those of esbuild. */
export async function consolePage(root, options = {}) {
  const { outputFiles, metafile } = await build({
    absWorkingDir: root,
    entryPoints: { page: `${PAGE}/main.tsx` },
    outdir: 'dist/console',
    bundle: true,
    minify: true,
    format: 'esm',
    target: ['chrome123', 'firefox120', 'safari17.5'],
    logLevel: 'warning',
    metafile: true,
    write: false,
    ...options,
  });
  const files = [
    ...outputFiles.map(({ path, text }) => [basename(path), text]),
    ...['index.html', 'icon.svg'].map((name) => [name, readFileSync(`${root}${PAGE}/${name}`, 'utf8')]),
  ];
  const modules = Object.values(metafile.outputs).flatMap(({ inputs }) => Object.keys(inputs));
  return { files: Object.fromEntries(files.map(([name, text]) => [`console/${name}`, text])), modules };
}
