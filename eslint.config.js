import tseslint from 'typescript-eslint';

export default tseslint.config(
  {
    ignores: [
      'dist/**',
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
      'no-restricted-imports': ['error', { name: 'fast-check', message: 'test/kit/fast-check.ts fixes the seed.' }],
    },
  },
  { files: ['test/kit/fast-check.ts'], rules: { 'no-restricted-imports': 'off' } },
  // The one place that makes code: a function per message and version.
  { files: ['src/wire/codec.ts'], rules: { '@typescript-eslint/no-implied-eval': 'off' } },
);
