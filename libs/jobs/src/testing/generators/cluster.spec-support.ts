import { MAX_FEATURE_LEVEL } from '../../model/records/feature-levels.js';
import { aNode } from '../machine.spec-support.js';
import { NODES, someLabels } from './situation.spec-support.js';
import type { Generators } from './situation.spec-support.js';

export const CLUSTER_GENERATORS: Generators<'setFeatureLevel' | 'advanceTime' | 'registerNode' | 'deregisterNode'> = {
  // An upgrade may skip levels, and a delayed command may name a level that the cluster has passed.
  setFeatureLevel: ({ dice, view }) => ({
    type: 'setFeatureLevel',
    level: Math.min(MAX_FEATURE_LEVEL, view.featureLevel + dice.pick([-1, 1, 1, 1, 3])),
  }),

  advanceTime: () => ({ type: 'advanceTime' }),

  registerNode: (situation) => {
    const { dice } = situation;
    const node = aNode(dice.pick(NODES), {
      incarnation: dice.integer(0, 3),
      kind: dice.pick(['coordinator', 'registry', 'worker']),
      labels: someLabels(situation),
      capacity: dice.integer(0, 2),
    });
    return { type: 'registerNode', node };
  },

  deregisterNode: ({ dice, view }) => {
    const known = dice.chance(0.6) ? dice.pick(view.nodes()) : undefined;
    return {
      type: 'deregisterNode',
      nodeId: known?.nodeId ?? dice.pick(NODES),
      incarnation: known?.incarnation ?? dice.integer(0, 3),
      cause: dice.pick(['asked', 'expired']),
    };
  },
};
