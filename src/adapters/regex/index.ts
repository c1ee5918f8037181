export {
  compileJavaPattern,
  interruptibleJavaPattern,
  loadRe2,
  PatternTimeoutError,
  unlessTimeout,
  type JavaPattern,
} from './java-pattern.ts';
export { javaScriptPattern, regExpOf } from './javascript-pattern.ts';
export { javaPatternProblem } from './translation.ts';
