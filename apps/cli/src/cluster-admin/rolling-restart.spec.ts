import type { ClusterMember, ClusterStatus } from '@synod/client';
import { restartInTurn, restartOrder } from './rolling-restart.js';

type Change = Partial<ClusterMember>;

const WELL: Change = { role: 'follower', learner: false, incarnation: 1, appliedSlot: 9, problem: '' };
const DOWN: Change = { role: 'unreachable' };
const BEHIND: Change = { role: 'follower', incarnation: 2, appliedSlot: 3 };

/**
 * Runs a rolling restart of three fake members, led by c1. `course` lists the states that a restarted member goes
 * through, one per status poll. Returns one string per restart. For example, "c2 at 3" means that c2 was restarted
 * after the code under test had paused three times in total.
 */
async function roll(course: readonly Change[], c3: Change = {}) {
  let members = [{ id: 'c1' }, { id: 'c2' }, { id: 'c3', ...c3 }].map((it) => Object.assign({}, WELL, it));
  const status = () => ({ leaderId: 'c1', members }) as unknown as ClusterStatus;
  const restarted: string[] = [];
  let coming = { id: '', steps: [] as Change[] };
  let pauses = 0;
  try {
    await restartInTurn(restartOrder(status()), 10, {
      status: async () => status(),
      restart: async ({ id }) => {
        restarted.push(`${id} at ${pauses}`);
        coming = { id, steps: [...course] };
      },
      pause: async () => {
        pauses += 1;
        members = members.map((it) => (it.id === coming.id ? Object.assign({}, it, coming.steps.shift()) : it));
      },
      monotonicMs: () => pauses,
    });
    return { restarted };
  } catch (error) {
    return { restarted, code: (error as { code: string }).code };
  }
}

describe('a rolling restart', () => {
  it('restarts the next member once the previous one has caught up, the leader last', async () => {
    expect(await roll([DOWN, BEHIND, { appliedSlot: 9 }])).toEqual({ restarted: ['c2 at 0', 'c3 at 3', 'c1 at 6'] });
  });

  it.each([
    ['was not restarted by the command', []],
    ['does not come back', [DOWN]],
    ['does not catch up', [DOWN, BEHIND]],
  ])('restarts no further member when one %s', async (_what, course) => {
    expect(await roll(course)).toEqual({ restarted: ['c2 at 0'], code: 'waitedTooLong' });
  });

  it.each<Change>([DOWN, { diskState: 'full' }, { needsSnapshot: true }, { learner: true }])(
    'restarts nobody while one of three is %j',
    async (c3) => {
      expect(await roll([], c3)).toEqual({ restarted: [], code: expect.any(String) as string });
    },
  );
});
