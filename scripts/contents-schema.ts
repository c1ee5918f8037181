// Writes the JSON Schema with which Ottla checks contents files:  npx tsx scripts/contents-schema.ts
import { writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { topicConfigs } from '../src/config/index.ts';
import { configs, contentsFile } from '../src/tools/contents/files/contents-schema.ts';

/** Editors complete the names of configs. `format` is left out, because validators of draft 7 refuse those of OpenAPI. */
function forEditors(name: string, value: unknown): unknown {
  if (name === 'format') return undefined;
  if (value !== configs) return value;
  return { ...configs, properties: Object.fromEntries([...topicConfigs.keys()].map((config) => [config, {}])) };
}

const schema = { $schema: 'http://json-schema.org/draft-07/schema#', title: 'Contents of Ottla', ...contentsFile };

export const CONTENTS_SCHEMA = JSON.parse(JSON.stringify(schema, forEditors)) as object;

if (process.argv[1] === fileURLToPath(import.meta.url))
  writeFileSync(
    new URL('../docs/reference/contents.schema.json', import.meta.url),
    `${JSON.stringify(CONTENTS_SCHEMA, null, 2)}\n`,
  );
