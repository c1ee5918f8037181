// The project's own rules for oxlint.

/** Functions and methods that assert. Name a new one `expect…`, `assert…` or `check…`. */
const ASSERTING = [
  ...['(expect|assert|check|verify|toHave).*', 'fails', 'judge', 'until', 'compareWithModel', 'runSeed', 'runAs'],
  ...['underLoad', 'afterRestart', 'copiesAfter', 'consumeDuring'],
];
const call = (paths, names) =>
  `CallExpression:matches(${paths.map((path) => `[${path}.name=/^(${names.join('|')})$/]`)})`;
const TEST = call(['callee', 'callee.object', 'callee.callee.object'], ['test', 'it']);
const ASSERTION = call(['callee', 'callee.property'], ASSERTING);
/** A row of a table of checks that the compat suites share. */
const SHARED_CHECK = `${call(['callee', 'callee.property'], ['run'])}[arguments.0.name='stage']`;
const TEST_WITHOUT_ASSERTION = `${TEST} > :function:not(:has(${ASSERTION}, ${SHARED_CHECK}))`;

export default {
  meta: { name: 'ottla' },
  rules: {
    'test-has-assertion': {
      create: (context) => ({
        [TEST_WITHOUT_ASSERTION]: (node) => context.report({ node, message: 'This test has no assertion.' }),
      }),
    },
  },
};
