import type { BrokerMatchers } from '../dist/testing/index.js';

// `Matchers` has other type parameters in Vitest 5 than in 4, and each declaration must repeat them. Those with defaults can be left out.
declare module 'vitest' {
  interface Matchers extends BrokerMatchers<Promise<void>> {}
}
