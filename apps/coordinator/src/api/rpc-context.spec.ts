import { RequestRefusedError } from '@synod/contracts';
import type { CommandReply } from '@synod/jobs';
import { expectReply, leaderWaitMs } from './rpc-context.js';

describe('the RPC context', () => {
  it('a call waits a little less than its client, and never forever', () => {
    expect([leaderWaitMs(5_000), leaderWaitMs(Infinity), leaderWaitMs(0)]).toEqual([4_900, 30_000, 1]);
  });

  it('a refusal of the state machine is thrown, a reply of another type is a bug', () => {
    const refused: CommandReply = { type: 'refused', refusal: { code: 'tooManyJobs', limit: 1 } };
    expect(() => expectReply(refused, 'jobsSubmitted')).toThrow('tooManyJobs');
    expect(() => expectReply({ type: 'workerClosed' }, 'jobsSubmitted')).toThrow(TypeError);
    expect(new RequestRefusedError({ code: 'shuttingDown' }).code).toBe('shuttingDown');
  });
});
