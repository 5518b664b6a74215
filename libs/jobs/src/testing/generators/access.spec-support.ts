import type { CommandCaller } from '../../model/records/cluster/tokens.js';
import { QUEUES } from './situation.spec-support.js';
import type { Generators, Situation } from './situation.spec-support.js';

const TOKENS = ['t1', 't1/x', 't2', 't3'] as const;

export const ACCESS_GENERATORS: Generators<'setAccess' | 'createToken' | 'revokeToken' | 'noteRequest'> = {
  setAccess: ({ dice }) => ({ type: 'setAccess', mode: dice.pick(['open', 'tokens']), unlessSet: dice.chance(0.2) }),

  createToken: ({ dice, nowMs }) => {
    const tokenId = dice.pick(TOKENS);
    const token = {
      tokenId,
      name: 'deplöy',
      hash: `hash of ${tokenId}`,
      role: dice.pick(['reader', 'submitter', 'worker', 'operator', 'admin', 'runner']),
      queues: dice.subset(QUEUES),
      expiresAtMs: dice.chance(0.3) ? nowMs + 1_000 : undefined,
    };
    return { type: 'createToken', token };
  },

  revokeToken: ({ dice }) => ({ type: 'revokeToken', tokenId: dice.pick(TOKENS) }),

  noteRequest: ({ dice }) => ({ type: 'noteRequest', request: 'made a backup', target: dice.pick(['', 'c1']) }),
};

/** Picks the caller of a command. Most are trusted, so that the log goes on while the cluster requires tokens. */
export function someCaller({ dice }: Situation): CommandCaller {
  const address = dice.pick(['10.0.0.1', '10.0.0.2']);
  if (dice.chance(0.85)) return { address, tokenId: '', trusted: true };
  return { address, tokenId: dice.pick(['', ...TOKENS]), trusted: false };
}
