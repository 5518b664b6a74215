// Deliberate bugs in how a cluster reaches the level at which it serves (pitfall P40 in docs/internals/mutants.md).
import { edit, mutant } from '../mutant.mjs';
import { tests, testsNamed } from '../places.mjs';

const KERNEL = 'apps/coordinator/src/kernel';
const PLACES = {
  dies: [tests('apps/coordinator', 'kernel/serving-level.spec')],
  quiet: [testsNamed('apps/coordinator', 'a command of a follower is applied once everywhere', 'kernel/group.spec')],
};

export const FEATURE_LEVEL_MUTANTS = [
  mutant({
    id: 'p40-level-raised-while-loading',
    title: 'a member raises the state that it has loaded to the serving level, without a log entry',
    quietBecause: 'all members start together, so they raise their states at the same slot',
    edits: [
      edit(
        `${KERNEL}/coordinator-kernel.ts`,
        '    }).catch((error: unknown) => {',
        '    }).finally(() => state.machine.state.raiseLevel(18)).catch((error: unknown) => {',
      ),
    ],
    ...PLACES,
  }),
  mutant({
    id: 'p40-raise-waits-for-dead-member',
    title: 'an unreachable member blocks the raise to the serving level, so the cluster never serves',
    quietBecause: 'every member is up',
    edits: [
      edit(`${KERNEL}/leadership/feature-levels.ts`, 'peer.featureLevel : MIN_SERVING_LEVEL', 'peer.featureLevel : 0'),
    ],
    ...PLACES,
  }),
];
