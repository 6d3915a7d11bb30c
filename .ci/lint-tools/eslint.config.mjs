import js from '@eslint/js';
import globals from 'globals';
import typescript from 'typescript-eslint';

/** Files that browsers load. All others run in Node.js. */
const BROWSER_FILES = ['**/web/**'];

export default [
  js.configs.recommended,
  ...typescript.configs.recommended.map((config) => ({ ...config, files: ['**/*.{ts,mts}'] })),
  {
    linterOptions: { reportUnusedDisableDirectives: 'error' },
    rules: { eqeqeq: 'error', 'no-var': 'error', 'prefer-const': 'error' },
  },
  { files: BROWSER_FILES.map((folder) => `${folder}/*.{js,mjs}`), languageOptions: { globals: globals.browser } },
  { ignores: BROWSER_FILES, languageOptions: { globals: globals.node } },
];
