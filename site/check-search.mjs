// Searches the built site as a reader does. searches.json has everyday words, and the pages that answer them.
import { readdirSync, readFileSync } from 'node:fs';
import MiniSearch from 'minisearch';
import { SEARCH_OPTIONS } from './.vitepress/search-options.mjs';

const FIRST_HITS = 2;
const MIN_ANSWERED = 18;

const chunks = new URL('dist/assets/chunks/', import.meta.url);
const file = readdirSync(chunks).find((name) => name.startsWith('@localSearchIndex'));
const { default: json } = await import(new URL(file, chunks).href);
const index = MiniSearch.loadJSON(json, { fields: ['title', 'titles', 'text'], searchOptions: SEARCH_OPTIONS });

const searches = Object.entries(JSON.parse(readFileSync(new URL('searches.json', import.meta.url), 'utf8')));
let answered = 0;
for (const [words, pages] of searches) {
  const hits = index.search(words).map(({ id }) => id);
  const first = hits.slice(0, FIRST_HITS);
  if (first.some((id) => pages.some((page) => id.includes(`/docs/${page}.html`)))) answered++;
  else console.log(`"${words}" finds ${first.join(' and ')}, not ${pages.join(' or ')}`);
}
console.log(`${answered} of ${searches.length} searches are answered by the first ${FIRST_HITS} hits`);
if (answered < MIN_ANSWERED) process.exitCode = 1;
