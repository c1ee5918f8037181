import tseslint from 'typescript-eslint';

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

export default tseslint.config(
  {
    ignores: [
      'dist/**',
      'site/dist/**',
      'site/.vitepress/cache/**',
      '**/node_modules/**',
      '**/.cache/**',
      'compat-tests/**/*.js',
      'testing/**',
      'docs/examples/**',
    ],
  },
  {
    files: ['**/*.ts', '**/*.tsx'],
    extends: [tseslint.configs.recommendedTypeChecked],
    languageOptions: { parserOptions: { projectService: true, tsconfigRootDir: import.meta.dirname } },
    rules: {
      '@typescript-eslint/no-explicit-any': 'error',
      '@typescript-eslint/no-floating-promises': 'error',
      '@typescript-eslint/no-misused-promises': 'error',
      '@typescript-eslint/switch-exhaustiveness-check': ['error', { considerDefaultExhaustiveForUnions: true }],
      '@typescript-eslint/require-await': 'off',
      '@typescript-eslint/no-redeclare': 'off',
      '@typescript-eslint/no-unused-vars': ['error', { argsIgnorePattern: '^_', varsIgnorePattern: '^_' }],
      'no-constant-condition': ['error', { checkLoops: false }],
      'no-constant-binary-expression': 'error',
      eqeqeq: 'error',
      'no-restricted-imports': ['error', { name: 'fast-check', message: 'test/support/fast-check.ts fixes the seed.' }],
    },
  },
  {
    files: ['{src,test}/**/*.test.ts'],
    rules: {
      'no-restricted-syntax': ['error', { selector: TEST_WITHOUT_ASSERTION, message: 'This test has no assertion.' }],
    },
  },
  { files: ['test/support/fast-check.ts'], rules: { 'no-restricted-imports': 'off' } },
  // The one place that makes code: a function per message and version.
  { files: ['src/wire/codec.ts'], rules: { '@typescript-eslint/no-implied-eval': 'off' } },
);
