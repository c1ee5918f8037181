export { compileJavaPattern, PatternTimeoutError, unlessTimeout, type JavaPattern } from './java-pattern.ts';
export { javaPatternProblem } from './translation.ts';
