// Writes the JSON Schema with which Ottla checks contents files:  node scripts/contents-schema.ts
import { writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { jsonSchemaOf } from '../src/input/index.ts';
import { contentsFile } from '../src/operations/contents/files/contents-schema.ts';

const schema = {
  $schema: 'http://json-schema.org/draft-07/schema#',
  title: 'Contents of Ottla',
  ...jsonSchemaOf(contentsFile),
};

/** `format` is left out, because validators of draft 7 refuse those of OpenAPI. */
export const CONTENTS_SCHEMA = JSON.parse(
  JSON.stringify(schema, (name, value: unknown) => (name === 'format' ? undefined : value)),
) as object;

if (process.argv[1] === fileURLToPath(import.meta.url))
  writeFileSync(
    new URL('../docs/reference/contents.schema.json', import.meta.url),
    `${JSON.stringify(CONTENTS_SCHEMA, null, 2)}\n`,
  );
