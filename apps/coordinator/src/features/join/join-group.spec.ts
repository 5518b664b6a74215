import { systemTimers } from '@synod/observability';
import { apiError, createRpcServer, unary } from '@synod/rpc';
import type { RpcServer } from '@synod/rpc';
import type { GrpcErrorCode } from '@synod/wire';
import { quiet } from '../../testing/basics.spec-support.js';
import { joinGroup } from './join-group.js';
import { refuseAll } from './refuse-all.js';

const security = { insecure: false };
let server: RpcServer | undefined;

afterEach(() => server?.stop(0));

/** Joins through a member that refuses the first request with `reason`, and admits the second. */
async function joinAfterRefusal(reason: GrpcErrorCode) {
  const refusals = [apiError(reason, 'refused')];
  server = createRpcServer({ security, reflection: false });
  refuseAll(server, () => 'not used', {
    joinGroup: unary(() => {
      const refusal = refusals.pop();
      if (refusal !== undefined) throw refusal;
      return { group: { clusterId: 'the-cluster', members: { members: [{ nodeId: 'c4', storageId: 'new' }] } } };
    }),
  });
  return joinGroup({
    id: 'c4',
    address: '127.0.0.1:1',
    join: [await server.listen('127.0.0.1:0')],
    token: '',
    replaces: undefined,
    first: { storageId: 'new', base: 0 },
    security,
    timers: systemTimers,
    logger: quiet,
    signal: new AbortController().signal,
  });
}

it('a joining coordinator tries again while the group has no leader', async () => {
  await expect(joinAfterRefusal('NO_LEADER')).resolves.toMatchObject({ clusterId: 'the-cluster' });
});

it('a joining coordinator stops when the group refuses it for a lasting reason', async () => {
  await expect(joinAfterRefusal('JOIN_REFUSED')).rejects.toMatchObject({ facts: { option: 'join' } });
});
