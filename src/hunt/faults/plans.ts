/** The faults of each run of a search. */
import { SeededRandom } from '../../base/index.ts';
import { MAX_TURBULENCE_SEED } from '../../settings/index.ts';
import type { Aim } from './aim.ts';
import type { Scenario } from './fault.ts';
import { SCENARIOS, type Fault } from './kinds.ts';

const SEEDS_OF_ROUND = SCENARIOS.length;
/** This many seeds in a row have each scenario that fits the service. */
export const SEEDS_OF_ALL_KINDS = 10 * SEEDS_OF_ROUND;

type CalmRuns = Pick<Aim, 'first' | 'second'>;

/** A scenario for one dependency, or for the service as a whole. */
export interface Kind {
  readonly scenario: Scenario<Fault>;
  readonly name: string;
  readonly dependency: number;
}

export interface SeededPlan {
  readonly kind: Kind;
  readonly name: string;
  readonly seed: number;
  readonly faults: readonly Fault[];
  readonly turbulenceSeed?: number;
}

/** @param only the ids of the chosen scenarios */
export function kindsFor({ second: { dependencies } }: CalmRuns, only: readonly string[] | undefined): Kind[] {
  return SCENARIOS.filter(({ id }) => only?.includes(id) ?? true).flatMap((scenario) =>
    scenario.isPerDependency && dependencies.length > 0
      ? dependencies.map(({ name }, dependency) => ({
          scenario,
          name: scenario.name.replace('a dependency', `the dependency ${name}`),
          dependency,
        }))
      : { scenario, name: scenario.name, dependency: 0 },
  );
}

/** The plans of `count` seeds from this one on, except those whose scenario does not fit. */
export function* plansFrom(
  firstSeed: number,
  count: number,
  kinds: readonly Kind[],
  calmRuns: CalmRuns,
): Generator<SeededPlan, void> {
  const { first, second } = calmRuns;
  for (let passed = 0; passed < count; passed++) {
    const seed = (firstSeed + passed) % (MAX_TURBULENCE_SEED + 1);
    const index = Math.max(seed - 1, 0);
    const round = Math.floor(index / SEEDS_OF_ROUND);
    for (const kind of kinds.filter(({ scenario }) => scenario === SCENARIOS[index % SEEDS_OF_ROUND])) {
      const { scenario, dependency } = kind;
      const faults = scenario.plan({ first, second, round, dependency, random: new SeededRandom(seed) });
      const plan = { kind, seed, name: `seed ${seed}, ${kind.name}`, faults };
      if (scenario.turbulence === 'always') yield { ...plan, turbulenceSeed: seed };
      else if (faults.length === 0) continue;
      else if (round % 2 === 0 || scenario.turbulence === 'never') yield plan;
      else yield { ...plan, name: `${plan.name} in turbulence`, turbulenceSeed: seed };
    }
  }
}
