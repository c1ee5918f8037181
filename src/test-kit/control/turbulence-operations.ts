import { operation, type Operations } from './operation.ts';
import { about, listOf, named, object, whole } from '../../input/index.ts';
import { faultRule } from '../faults/fault-schema.ts';

export const turbulenceOperations: Operations = {
  startTurbulence: operation({
    does: 'Often does what a healthy cluster does rarely, such as losing responses and rebalancing groups',
    takes: { seed: about('By default, a random one', whole) },
    gives: { seed: whole },
    run: (broker, options) => ({ seed: broker.startTurbulence(options) }),
  }),
  stopTurbulence: operation({
    does: 'Ends the turbulence, and returns what it has done',
    gives: {
      seed: whole,
      faults: about('Newest first; addFault takes each', listOf<object>(named('FaultRule', object({}, faultRule)))),
      omitted: about('The number of later changes that the list lacks', whole),
    },
    run: (broker) => broker.stopTurbulence(),
  }),
};
