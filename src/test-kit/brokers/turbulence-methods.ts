import type { TurbulenceMethods } from '../api/index.ts';
import type { Kit } from '../assembly/kit.ts';
import { seedOf, Turbulence } from '../turbulence/turbulence.ts';

export function turbulenceMethods({ nodes, traffic }: Kit): TurbulenceMethods {
  return {
    startTurbulence(options = {}) {
      nodes.checkRunning();
      traffic.turbulence = new Turbulence(seedOf(options), nodes.isCluster);
      return traffic.turbulence.seed;
    },
    stopTurbulence() {
      if (traffic.turbulence === undefined)
        throw new Error('there is no turbulence: it was not started, or clear, reset or restore has ended it');
      traffic.turbulence.stop();
      return traffic.turbulence.report();
    },
  };
}

/** Adds the seed and what was done to a text that all test kits print for a failure. */
export function withTurbulence(text: string, { traffic }: Kit): string {
  return traffic.turbulence === undefined ? text : `${text}\n\n${traffic.turbulence.describe()}`.trimStart();
}
