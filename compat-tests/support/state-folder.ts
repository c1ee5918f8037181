/** Gives the `ottla start` of each suite a state folder of its own, so that no command finds the broker of the user or of another suite. */
import { rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const folder = join(tmpdir(), `ottla-state-${process.pid}`);
process.env['XDG_STATE_HOME'] = folder;
process.on('exit', () => rmSync(folder, { recursive: true, force: true, maxRetries: 3 }));
