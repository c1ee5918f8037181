// Checks that each link, picture and icon of the built site has its file. A link that works in the repository can still miss on the site.
import { existsSync, readdirSync, readFileSync } from 'node:fs';

const ORIGIN = 'https://site.invalid';
const TARGET = /<(?:a|img|link)\b[^>]*?\s(?:href|src)="([^"]+)"/g;

const dist = new URL('dist/', import.meta.url);
const top = `${ORIGIN}${process.env.SITE_BASE ?? ''}/`;

/** @param {URL} url */
function isServed({ origin, pathname }) {
  const address = (origin + pathname).replace(/\/$/, '/index.html');
  return address.startsWith(top) && existsSync(new URL(address.slice(top.length), dist));
}

const pages = readdirSync(dist, { recursive: true }).filter((name) => name.endsWith('.html'));
const dead = new Map();
for (const page of pages)
  for (const [, target] of readFileSync(new URL(page, dist), 'utf8').matchAll(TARGET)) {
    const url = new URL(target, top + page);
    if (url.origin === ORIGIN && !isServed(url)) dead.set(url.pathname, page);
  }
for (const [path, page] of dead) console.log(`${page} links to ${path}, which the site lacks`);
console.log(`${pages.length} pages have ${dead.size} dead links`);
if (dead.size > 0) process.exitCode = 1;
