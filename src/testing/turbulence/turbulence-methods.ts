import type { TurbulenceMethods } from '../api/index.ts';
import type { Kit } from '../kit.ts';
import { seedOf, Turbulence } from './turbulence.ts';

export function turbulenceMethods({ nodes, traffic: { faults } }: Kit): TurbulenceMethods {
  return {
    startTurbulence(options = {}) {
      nodes.checkRunning();
      faults.turbulence = new Turbulence(seedOf(options), nodes.isCluster);
      return faults.turbulence.seed;
    },
    stopTurbulence() {
      if (faults.turbulence === undefined)
        throw new Error('there is no turbulence: it was not started, or clear, reset or restore has ended it');
      faults.turbulence.stop();
      return faults.turbulence.report();
    },
  };
}

/** Adds the seed and what was done to a text that all test kits print for a failure. */
export function withTurbulence(text: string, { traffic: { faults } }: Kit): string {
  return faults.turbulence === undefined ? text : `${text}\n\n${faults.turbulence.describe()}`.trimStart();
}
