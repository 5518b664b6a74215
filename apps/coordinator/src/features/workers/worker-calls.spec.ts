import { Metadata } from '@grpc/grpc-js';
import type { Command } from '@synod/jobs';
import type { CallContext } from '@synod/rpc';
import { setCaller } from '../../api/access/caller.js';
import type { Caller } from '../../api/access/caller.js';
import type { AgentSessionModules } from './agent-session.js';
import { checkHello, sessionModulesFor } from './worker-calls.js';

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

describe('the Hello of a worker', () => {
  const helloFrom = (userAgent: string) => () => {
    const metadata = new Metadata();
    metadata.set('user-agent', userAgent);
    checkHello('w1', { metadata } as CallContext, { clusterId: 'k1' } as AgentSessionModules);
  };

  it.each(['0.4.0', '0.6.1'])(
    'a worker or an agent of version %s is told to upgrade, with a status that it takes as final',
    (version) => {
      const hello = helloFrom(`synod-js/${version} grpc-node-js/1.14.0`);
      expect(hello).toThrow('upgrade it to 0.8 or later');
      expect(hello).toThrow(expect.objectContaining({ status: 'INVALID_ARGUMENT', reason: 'WORKER_TOO_OLD' }) as Error);
    },
  );

  it.each(['synod-js/0.8.0 grpc-node-js/1.14.0', 'synod-js/0.40.0', 'grpc-node-js/1.14.0', 'my-worker/0.5.0'])(
    'a worker with the user agent %s may open a session',
    (userAgent) => {
      expect(helloFrom(userAgent)).not.toThrow();
    },
  );
});
