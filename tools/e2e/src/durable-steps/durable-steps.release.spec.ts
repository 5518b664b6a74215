import { durableStepTests } from './durable-steps.spec-support.js';

describe('durable steps in large numbers', () => {
  durableStepTests({ parents: 100, rounds: 510, jobsPerFault: 250 });
});
