import { setImmediate as nextTurn } from 'node:timers/promises';
import type { AccessMode } from '@synod/jobs';
import { VirtualClock } from '@synod/testkit';
import { quiet } from '../../testing/basics.spec-support.js';
import { FoundingFlagCheck } from './founding-flags.js';
import type { FoundingFlags } from './founding-flags.js';

let mode: AccessMode;
let hasLeader: boolean;
let timers: VirtualClock;
let logged: object[];

function checkOf(flags: FoundingFlags): FoundingFlagCheck {
  return new FoundingFlagCheck(flags, {
    clusterId: 'eu-west-0123456789ab',
    accessMode: () => mode,
    reads: { pass: () => (hasLeader ? Promise.resolve() : Promise.reject(new Error('no leader'))) },
    timers,
    logger: { ...quiet, warn: (fields: object) => void logged.push(fields) },
  });
}

beforeEach(() => {
  mode = 'open';
  hasLeader = true;
  timers = new VirtualClock();
  logged = [];
});

it('founding flags that are absent, or that agree with the cluster, get no warning', () => {
  expect(checkOf({}).warnings()).toEqual([]);
  expect(checkOf({ access: 'open', clusterName: 'eu-west' }).warnings()).toEqual([]);
});

it('each founding flag that differs from the cluster gets a warning, until the cluster agrees', () => {
  const check = checkOf({ access: 'tokens', clusterName: 'eu' });
  const ofName: unknown = expect.stringMatching(/^--cluster-name eu .* keeps the name eu-west/);
  expect(check.warnings()).toEqual([expect.stringMatching(/is open .* synod cluster access tokens/), ofName]);
  mode = 'tokens';
  expect(check.warnings()).toEqual([ofName]);
  expect(checkOf({ access: 'open' }).warnings()).toEqual([expect.stringContaining('requires tokens')]);
});

it('the log judges --access by the mode that the coordinator has after it has caught up', async () => {
  hasLeader = false;
  checkOf({ access: 'tokens' }).start();
  checkOf({ access: 'open' }).start();
  await nextTurn();
  expect(logged).toEqual([]);
  hasLeader = true;
  mode = 'tokens';
  timers.advance(1_000);
  await nextTurn();
  expect(logged).toEqual([{ warning: expect.stringMatching(/^--access open/) as string }]);
});
