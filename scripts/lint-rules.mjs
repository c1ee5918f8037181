// The project's own rules for oxlint.
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';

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

/** Forms that hide which value belongs to which name. `const [first] = [...set]` is not one of them. */
const PACKED_FORMS = {
  'SpreadElement > ObjectExpression': 'Write these properties into the outer object.',
  'VariableDeclarator[id.type="ArrayPattern"] > ArrayExpression.init:not(:has(> SpreadElement))':
    'Declare each variable in a statement of its own.',
};

/** A file keeps its packed forms until its first change after this commit, the release 0.8.0. */
const BEFORE_THE_RULE = '57db28af';
const root = join(import.meta.dirname, '..');
const gitPaths = (...args) => execFileSync('git', args, { cwd: root, encoding: 'utf8' }).split('\0');
const changedFiles = new Set(
  [
    ...gitPaths('diff', '-z', '--name-only', '--no-renames', BEFORE_THE_RULE),
    ...gitPaths('ls-files', '-z', '--others', '--exclude-standard'),
  ].map((path) => join(root, path)),
);

export default {
  meta: { name: 'ottla' },
  rules: {
    'no-packed-forms': {
      create: (context) =>
        Object.fromEntries(
          Object.entries(changedFiles.has(context.filename) ? PACKED_FORMS : {}).map(([selector, message]) => [
            selector,
            (node) => context.report({ node, message }),
          ]),
        ),
    },
    'test-has-assertion': {
      create: (context) => ({
        [TEST_WITHOUT_ASSERTION]: (node) => context.report({ node, message: 'This test has no assertion.' }),
      }),
    },
  },
};
