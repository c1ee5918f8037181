export { Candidate } from './candidate.ts';
