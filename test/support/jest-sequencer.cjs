/** A fresh clone has no times of an earlier run. Jest would then order by size, and a long file could run alone at the end. */
const { default: Sequencer } = require('@jest/test-sequencer');

/** The files that take over half a minute in `.cache/times.tsv`. */
const LONG_FILES =
  /[\\/](hunt[\w-]*|working-day|memory|missing-markers|restore|voters|front-ends|released-clusters|again|first-test|tiered|damaged-metadata|compose|ownership)\.slow\./;

/** Spreads the long files over the first half of a run, because several of them at once overload two cores. */
const FILES_BETWEEN = 4;

module.exports = class extends Sequencer {
  sort(tests) {
    const isLong = ({ path }) => LONG_FILES.test(path);
    const others = super.sort(tests).filter((test) => !isLong(test));
    return [...tests.filter(isLong).flatMap((test) => [test, ...others.splice(0, FILES_BETWEEN)]), ...others];
  }
};
