import { MIN_SERVING_LEVEL } from '@synod/jobs';
import { readiness } from '../../api/http/health.js';
import type { OwnStatus } from '../member-status.js';
import { rejectionReason } from './turn-away.js';

const CURRENT = { leader: 'c1', needsSnapshot: false, appliedSlot: 990, highestKnownChosenSlot: 1_000 };

it.each([
  ['with a vote, however far behind', { votes: true }, { appliedSlot: 0 }, undefined],
  ['without a vote that has caught up', { votes: false }, {}, undefined],
  ['that joins and is far behind', { votes: false }, { appliedSlot: 0 }, 'catchingUp'],
  ['that joins and needs a snapshot', { votes: false }, { needsSnapshot: true }, 'catchingUp'],
  ['that joins and has heard of no leader', { votes: false }, { leader: undefined }, 'catchingUp'],
  ['that was removed', undefined, {}, 'shuttingDown'],
])('whether a member %s refuses requests and reports that it is not ready', (_which, self, progress, why) => {
  expect(rejectionReason(self, () => ({ ...CURRENT, ...progress }))).toBe(why);
  const set = { members: self === undefined ? [] : [{ nodeId: 'c4', ...self }] };
  const replica = { ...CURRENT, ...progress, set };
  const own = () => ({ disk: 'ok', degraded: [], featureLevel: MIN_SERVING_LEVEL, replica }) as unknown as OwnStatus;
  const startup = { update: () => undefined, awaitedSlot: undefined };
  const { checks } = readiness({ own, startup, coordinatorId: 'c4', stopping: () => false, whyNoLeader: () => '' });
  expect(checks.find(({ name }) => name === 'state')?.ok).toBe(why === undefined);
});
