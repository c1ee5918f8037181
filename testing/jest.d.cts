import type { BrokerMatchers } from '../dist/testing/index.cjs';

declare global {
  namespace jest {
    interface Matchers<R, T = {}> extends BrokerMatchers<Promise<void>> {}
  }
}
