import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { protocolPage } from '../../scripts/protocol-coverage.ts';

test('docs/reference/protocol.md lists the supported APIs and versions', () => {
  expect(readFileSync(new URL('../../docs/reference/protocol.md', import.meta.url), 'utf8')).toBe(protocolPage());
});
