/**
 * Draws docs/images/headline.svg from the first table of docs/reference/benchmarks.md, so that the figures stand in one place.
 *
 *   node bench/headline.ts
 */
import { readFileSync, writeFileSync } from 'node:fs';

const PANEL = { width: 450, height: 120 };
const BAR = { left: 110, longest: 260, height: 18, step: 24 };
const PANELS_PER_ROW = 2;
/** The later columns are ratios. */
const SYSTEMS = 3;

const page = readFileSync('docs/reference/benchmarks.md', 'utf8');
const [[, ...brokers] = [], , ...rows] = (/(?:^\|.*\n)+/m.exec(page)?.[0] ?? '')
  .trim()
  .split('\n')
  .map((line) =>
    line
      .slice(1, -1)
      .split('|')
      .map((cell) => cell.trim()),
  );

const height = Math.ceil(rows.length / PANELS_PER_ROW) * PANEL.height + 10;
writeFileSync(
  'docs/images/headline.svg',
  [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${PANEL.width * PANELS_PER_ROW} ${height}" font-family="sans-serif" font-size="13">`,
    '<rect width="100%" height="100%" fill="white"/>',
    ...rows.flatMap(drawPanel),
    '</svg>\n',
  ].join('\n'),
);

/** A cell begins with its median, which is followed by details in brackets. Only the last system may lack a figure. */
function drawPanel([title, ...cells]: readonly string[], at: number): string[] {
  const medians = cells.slice(0, SYSTEMS).flatMap((cell) => /^\S+/.exec(cell)?.[0] ?? []);
  const values = medians.map((median) => Number(median.replaceAll(',', '')));
  const bars = values.map((value, i) => {
    const width = Math.max(1, Math.round((value / Math.max(...values)) * BAR.longest));
    return (
      `<g transform="translate(${BAR.left} ${40 + i * BAR.step})"><text x="-8" y="14" text-anchor="end">${brokers[i]}</text>` +
      `<rect width="${width}" height="${BAR.height}" fill="${brokers[i] === 'Ottla' ? '#1f5fa8' : '#a9b0b8'}"/>` +
      `<text x="${width + 6}" y="14">${medians[i]}</text></g>`
    );
  });
  return [
    `<g transform="translate(${(at % PANELS_PER_ROW) * PANEL.width} ${Math.floor(at / PANELS_PER_ROW) * PANEL.height})">`,
    `<text x="16" y="28" font-weight="bold">${title}: CPU µs</text>`,
    ...bars,
    '</g>',
  ];
}
