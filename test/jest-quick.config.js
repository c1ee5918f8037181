import all from '../jest.config.js';

export default { ...all, rootDir: '..', testPathIgnorePatterns: ['\\.slow\\.test\\.ts$'] };
