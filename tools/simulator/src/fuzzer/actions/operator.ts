import type { EncryptedValue } from '@synod/jobs';
import { ENUM_NAMES } from '@synod/wire';
import type { Situation } from '../drawing/situation.js';
import { BUNDLES, QUEUES, SECRETS, TOKENS } from '../world.js';
import { action, commandAction } from './action-type.js';
import type { ActionTypes } from './action-type.js';
import { someLimitBytes } from './leader.js';

const ROLES = Object.keys(ENUM_NAMES.TokenRole) as (keyof typeof ENUM_NAMES.TokenRole)[];
/** Three bytes, in base64. */
const CHUNK = 'YWJj';
const BUNDLES_BUDGET_BYTES = 48 * 1024;

/** The commands for access, secrets, files and limits. Their RPC handlers need keys and archives, and are left out. */
export const OPERATOR_ACTIONS: ActionTypes = {
  setBacklogBudget: commandAction(0.4, (situation) => ({
    type: 'setBacklogBudget',
    budgetBytes: someLimitBytes(situation),
  })),

  setAccess: commandAction(0.2, ({ dice }) => ({
    type: 'setAccess',
    mode: dice.pick(['open', 'tokens'] as const),
    unlessSet: dice.chance(0.2),
  })),

  createToken: commandAction(0.4, ({ dice, nowMs }) => {
    const tokenId = dice.pick(TOKENS);
    const token = {
      tokenId,
      name: 'deploy',
      hash: `hash of ${tokenId}`,
      role: dice.pick(ROLES),
      queues: dice.subset(QUEUES),
      expiresAtMs: dice.chance(0.3) ? nowMs + 5_000 : undefined,
    };
    return { type: 'createToken', token };
  }),

  revokeToken: commandAction(0.1, ({ dice }) => ({ type: 'revokeToken', tokenId: dice.pick(TOKENS) })),

  noteRequest: commandAction(0.1, () => ({ type: 'noteRequest', request: 'made a backup', target: 'c1' })),

  setSecret: commandAction(
    ({ view }) => (view.secrets.all().length < SECRETS.length ? 4 : 0.3),
    (situation) => {
      const { dice } = situation;
      const facts = { jsonBytes: 9, fitsHeader: dice.chance(0.9) };
      return {
        type: 'setSecret',
        name: dice.pick(SECRETS),
        ...(dice.chance(0.9) && { encrypted: someCiphertext(situation), facts }),
        ...(dice.chance(0.9) && { queues: dice.chance(0.8) ? QUEUES : [dice.pick(QUEUES)] }),
      };
    },
  ),

  deleteSecret: commandAction(0.2, ({ dice }) => ({ type: 'deleteSecret', name: dice.pick(SECRETS) })),

  rekeySecret: commandAction(0.2, (situation) => {
    const name = situation.dice.pick(SECRETS);
    const ifRevision = situation.view.secrets.get(name)?.revision ?? 0;
    return { type: 'rekeySecret', name, ifRevision, encrypted: someCiphertext(situation) };
  }),

  // Each bundle has two archives, as if it had been packed with and without compression. Some uploads break off.
  uploadBundle: action({
    weight: 2,
    draw: ({ dice }) => ({
      sha256: dice.pick(BUNDLES),
      chunks: dice.pick([1, 2]),
      retentionMs: dice.pick([undefined, 1_000, 600_000, 600_000, 600_000]),
    }),
    async run(cluster, { sha256, chunks, retentionMs }) {
      const archiveId = `${chunks}${sha256.slice(1)}`;
      const upload = { archiveId, sha256, sizeBytes: 3 * chunks, budgetBytes: BUNDLES_BUDGET_BYTES };
      for (let chunk = 0; chunk < chunks; chunk += 1) {
        await cluster.propose({ type: 'stageBundle', offset: 3 * chunk, data: CHUNK, ...upload });
      }
      if (retentionMs !== undefined) await cluster.propose({ type: 'commitBundle', archiveId, sha256, retentionMs });
    },
  }),
};

function someCiphertext({ dice }: Situation): EncryptedValue {
  return { keyFingerprint: dice.pick(['key1', 'key2']), ciphertext: `c${dice.integer(0, 999)}` };
}
