import { durableStepTests } from './durable-steps.spec-support.js';

describe('durable steps', () => {
  durableStepTests({ parents: 5, rounds: 20, jobsPerFault: 75 });
});
