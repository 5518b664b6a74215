import { MIN_CHARGED_BYTES } from '../../model/records/values/bundle.js';
import { BUNDLES } from './situation.spec-support.js';
import type { Generators, Situation } from './situation.spec-support.js';

/** Three bytes, in base64. */
const CHUNK = 'YWJj';

export const BUNDLE_GENERATORS: Generators<'stageBundle' | 'commitBundle'> = {
  stageBundle: (situation) => {
    const { dice } = situation;
    const { archiveId, sha256, chunks } = someArchive(situation);
    return {
      type: 'stageBundle',
      archiveId,
      offset: 3 * dice.integer(0, chunks - 1),
      data: CHUNK,
      sha256,
      sizeBytes: 3 * chunks,
      budgetBytes: 3 * MIN_CHARGED_BYTES,
    };
  },

  commitBundle: (situation) => {
    const { archiveId, sha256 } = someArchive(situation);
    return { type: 'commitBundle', archiveId, sha256, retentionMs: situation.dice.pick([300, 60_000]) };
  },
};

/** Picks an archive. Each bundle has two, as if it had been packed with and without compression. */
function someArchive({ dice }: Situation) {
  const sha256 = dice.pick(BUNDLES);
  const chunks = dice.pick([1, 1, 1, 2]);
  return { archiveId: `${chunks}${sha256.slice(1)}`, sha256, chunks };
}
