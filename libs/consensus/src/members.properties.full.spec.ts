import fc from 'fast-check';
import { anyStepWithMembers, Schedule, tightOptions } from './schedule.spec-support.js';

describe('members that come and go', () => {
  it('agree under any schedule, lose nothing that was answered, and serve once the faults are over', () => {
    const steps = fc.array(anyStepWithMembers, { minLength: 50, maxLength: 900, size: 'max' });
    fc.assert(
      fc.property(tightOptions, steps, (options, all) => {
        const schedule = new Schedule(3, options);
        schedule.cluster.start();
        schedule.run(all);
        schedule.converge();
      }),
      { numRuns: 250, endOnFailure: true },
    );
  });
});
