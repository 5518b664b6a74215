import type { Command } from '@synod/jobs';
import type { CallContext } from '@synod/rpc';
import { setCaller } from '../../api/access/caller.js';
import type { Caller } from '../../api/access/caller.js';
import type { AgentSessionModules } from './agent-session.js';
import { sessionModulesFor } from './worker-calls.js';

const REPORTS: Command = { type: 'reportAttempts', workerId: 'w1', incarnation: 1, reports: [] };

describe('the session of a worker with an access token', () => {
  it.each([true, false])('proposes reports with mayWait %s, as any other session would', async (mayWait) => {
    const call = {} as CallContext;
    setCaller(call, { token: { role: 'worker' } } as Caller);
    const shared: Partial<AgentSessionModules> = { mayWait: () => mayWait };
    const proposeFor = jest.fn();
    await sessionModulesFor(call, shared as AgentSessionModules, proposeFor).propose(REPORTS, 1_000);
    expect(proposeFor).toHaveBeenCalledWith(REPORTS, { sheddable: false, timeoutMs: 1_000, mayWait }, call);
  });
});
