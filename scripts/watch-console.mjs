// Builds the page of the console into dist/ after each change. A running command serves it when the browser reloads.
import { mkdirSync, watch, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { consolePage } from './console-page.mjs';

/** An editor causes several events when it saves a file. */
const SETTLE_MS = 50;
const root = fileURLToPath(new URL('..', import.meta.url));

async function build() {
  try {
    const { files } = await consolePage(root, { minify: false, sourcemap: 'inline' });
    mkdirSync(`${root}dist/console`, { recursive: true });
    for (const [path, text] of Object.entries(files)) writeFileSync(`${root}dist/${path}`, text);
    console.log(`${new Date().toLocaleTimeString()} built the page; reload it in the browser`);
  } catch (error) {
    // esbuild has printed its own errors.
    if (error.errors === undefined) console.error(error.message);
  }
}

let building = build();
let timer;
watch(`${root}src/front-ends/console`, { recursive: true }, () => {
  clearTimeout(timer);
  timer = setTimeout(() => (building = building.then(build)), SETTLE_MS);
});
