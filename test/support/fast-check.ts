/** fast-check with a fixed seed, which it prints when a property fails. `OTTLA_SEED` selects another one. */
import * as fc from 'fast-check';

fc.configureGlobal({ seed: Number(process.env['OTTLA_SEED'] ?? 1) });

export { fc };
