import { EventEmitter } from 'node:events';
import { Metadata } from '@grpc/grpc-js';
import { RequestRefusedError } from '@synod/contracts';
import type { AccessMode, TokenRecord } from '@synod/jobs';
import { CallContext } from '@synod/rpc';
import { VirtualClock } from '@synod/testkit';
import { advance, codeOf } from '../../testing/basics.spec-support.js';
import { callerOf } from './caller.js';
import { Gate } from './gate.js';
import { PUBLIC, READ } from './permissions.js';
import type { Permission } from './permissions.js';
import { digestOf } from './token-secrets.js';

const TOKEN: TokenRecord = {
  ...digestOf('secret'),
  name: 'ann',
  role: 'admin',
  queues: [],
  expiresAtMs: undefined,
  createdAtMs: 0,
  createdBy: '',
  revoked: false,
};

const PERMISSIONS: Record<string, Permission> = {
  health: PUBLIC,
  getJob: READ,
  getClusterStatus: READ,
  watchEvents: READ,
};

function aGate() {
  const clock = new VirtualClock();
  const state = {
    mode: undefined as AccessMode | undefined,
    token: TOKEN as TokenRecord | undefined,
    catchUp: (): void => undefined,
  };
  const gate = new Gate({
    clock,
    timers: clock,
    firstMode: 'tokens',
    security: { insecure: false },
    access: { mode: () => state.mode, token: () => state.token, pod: () => undefined },
    reads: { pass: () => Promise.resolve().then(() => state.catchUp()) },
    refusals: { count: () => undefined, record: () => undefined },
  });
  /**
   * Starts a call and runs the authorization check on it. The returned `outcome` is 'open' while the call runs, and the
   * error's code once it has failed.
   */
  const call = async (method: string, secret = 'secret') => {
    const metadata = new Metadata();
    if (secret !== '') metadata.set('authorization', `Bearer ${secret}`);
    const raw = Object.assign(new EventEmitter(), {
      cancelled: false,
      metadata,
      getPeer: () => '::1:5',
      getDeadline: () => Infinity,
    });
    const found = { outcome: 'open' as unknown, end: () => raw.emit('cancelled') };
    const context = new CallContext(raw, (error) => (found.outcome = codeOf(error)));
    await Promise.resolve()
      .then(() => gate.guard(method, PERMISSIONS[method])(context))
      .catch((error: unknown) => context.fail(error));
    return Object.assign(found, { principal: () => callerOf(context)?.principal });
  };
  return { clock, state, gate, call };
}

describe('the gate', () => {
  it('refuses a method that declares no permission, even to an admin of an open cluster', async () => {
    const { state, call } = aGate();
    state.mode = 'open';
    expect((await call('somethingNew')).outcome).toBe('UNDECLARED');
  });

  it('requires tokens from the founding on, before the log records the access mode', async () => {
    const { call } = aGate();
    expect([(await call('getJob', '')).outcome, (await call('getJob', 'other')).outcome]).toEqual([
      'TOKEN_MISSING',
      'TOKEN_INVALID',
    ]);
  });

  it('accepts a token that was just created at another coordinator', async () => {
    const { state, call } = aGate();
    await call('getJob');
    state.token = undefined;
    state.catchUp = () => void (state.token = TOKEN);
    expect((await call('getJob')).outcome).toBe('open');
  });

  it('ends a stream within a second after its token expires, and forgets finished calls', async () => {
    const { clock, state, call } = aGate();
    state.token = { ...TOKEN, expiresAtMs: clock.wallMs() + 30_100 };
    const stream = await call('watchEvents');
    const over = await call('getJob');
    over.end();
    await advance(clock, 30_000, 500);
    expect(stream.outcome).toBe('open');
    await advance(clock, 1_000, 500);
    expect([stream.outcome, over.outcome]).toEqual(['TOKEN_EXPIRED', 'open']);
  });

  it('ends the streams without a token when tokens become required, and no others', async () => {
    const { clock, state, gate, call } = aGate();
    state.mode = 'open';
    const known = await call('watchEvents');
    const unknown = await call('watchEvents', '');
    await advance(clock, 20_000, 500);
    expect(gate.tolerated()).toMatchObject([{ reason: 'TOKEN_MISSING', caller: { address: '::1' } }]);
    state.mode = 'tokens';
    gate.sweep();
    expect([known.outcome, unknown.outcome]).toEqual(['open', 'TOKEN_MISSING']);
  });

  it('names the caller of a stream in an open cluster as soon as its token is known', async () => {
    const { clock, state, call } = aGate();
    state.mode = 'open';
    state.token = undefined;
    const stream = await call('watchEvents');
    expect(stream.principal()).toBe('');
    state.token = TOKEN;
    await advance(clock, 500, 500);
    expect(stream.principal()).toMatch(/^token ann /);
  });

  it('serves only health checks after 10 s without a leader, and everything once there is a leader again', async () => {
    const { clock, state, call } = aGate();
    const stream = await call('watchEvents');
    state.catchUp = () => {
      throw new RequestRefusedError({ code: 'noLeader', retryAfterMs: 1 });
    };
    const outcomes = async () =>
      [stream, await call('getClusterStatus'), await call('health', '')].map((it) => it.outcome);
    await advance(clock, 10_000, 500);
    expect(await outcomes()).toEqual(['open', 'open', 'open']);
    await advance(clock, 500, 500);
    expect(await outcomes()).toEqual(['noLeader', 'noLeader', 'open']);
    state.catchUp = () => undefined;
    expect((await call('getClusterStatus')).outcome).toBe('open');
  });
});
