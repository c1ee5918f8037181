/** Reads contents in YAML. The build puts this file and its library into a bundle of their own. */
import { parseDocument, visit } from 'yaml';
import { parseExactJson } from '../../../services/serde/index.ts';

const JSON_NUMBER = /^-?(0|[1-9]\d*)(\.\d+)?([eE][+-]?\d+)?$/;

/** Numbers mean what they mean in JSON, so `007` is text, and a long id keeps its digits. Throws an error with the line of a mistake. */
export function parseYaml(name: string, text: string): unknown {
  const document = parseDocument(text.replace(/\r(?!\n)/g, '\n'), { merge: true });
  const [problem] = [...document.errors, ...document.warnings];
  if (problem !== undefined) throw new Error(`${name} is not YAML: ${problem.message.replace(/:?\n.*/s, '')}`);
  visit(document, {
    Scalar(place, node) {
      const { value, source = '' } = node;
      if (typeof value === 'number')
        node.value = place !== 'key' && JSON_NUMBER.test(source) ? parseExactJson(source) : source;
    },
  });
  return document.toJS() ?? {};
}
