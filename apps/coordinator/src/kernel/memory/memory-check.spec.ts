import { createJobsStateMachine } from '@synod/jobs';
import type { Command, CommandReply } from '@synod/jobs';
import { MemoryCheck } from './memory-check.js';

const SUBMISSION: Command = { type: 'submitJobs', specs: [], idempotencyKey: '' };
const ACCEPTED: CommandReply = { type: 'jobsStaged' };
const FULL = { refusal: { code: 'memoryFull', memberId: 'c3' } };

/** A member of a group of three, whose smallest voter has room for 1,000 bytes. A command adds `growthBytes`. */
function memberWith(growthBytes: number) {
  const member = { growthBytes, proposed: [] as ((reply: CommandReply) => void)[], catchUp: (): void => undefined };
  const check = new MemoryCheck({
    view: {
      memory: { ...createJobsStateMachine().memory, growthOf: () => member.growthBytes },
    },
    limits: { current: [{ memberId: 'c3', totalBytes: 1_000, heapBytes: 1_000 }] },
    reads: { pass: async () => member.catchUp() },
    propose: () => new Promise((resolve) => member.proposed.push(resolve)),
  });
  return Object.assign(member, { submit: () => check.propose(SUBMISSION) });
}

describe('the check of memory before a proposal', () => {
  it('keeps a command that does not fit out of the log', async () => {
    const { submit, proposed } = memberWith(1_001);
    expect(await submit()).toMatchObject(FULL);
    expect(proposed).toEqual([]);
  });

  it('proposes a command that turns out to be a repeat once the member has caught up', async () => {
    const member = memberWith(1_001);
    member.catchUp = () => (member.growthBytes = 0);
    const reply = member.submit();
    await new Promise((resolve) => setImmediate(resolve));
    member.proposed[0]?.(ACCEPTED);
    expect(await reply).toBe(ACCEPTED);
  });
});
