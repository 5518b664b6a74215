// Control cases for mutation testing: code edits that don't change behaviour. All tests must still pass with them.
import { consensus, control, edit } from '../mutant.mjs';

export const CONTROLS = [
  control({
    id: 'control-quorum-by-hand',
    title: 'the quorum check is written as a negation, and promises are gathered in a different order',
    edits: [
      edit(
        consensus('leader/phase2.ts'),
        'if (open.voters >= this.env.membership.phase2Quorum) open.chosen = true;',
        'if (!(open.voters < this.env.membership.phase2Quorum)) open.chosen = true;',
      ),
      edit(
        consensus('leader/phase1.ts'),
        'complete.push(this.ownReport());\n    return complete;',
        'return [this.ownReport(), ...complete].reverse();',
      ),
    ],
  }),
  control({
    id: 'control-outbox-by-hand',
    title: 'the covering token is computed differently, and a filter of log entries is written as a negation',
    edits: [
      edit(
        consensus('outbox.ts'),
        'return this.writes.length > 0 ? this.issuedToken + 1 : this.issuedToken;',
        'return this.issuedToken + Math.min(1, this.writes.length);',
      ),
      edit(consensus('log.ts'), 'filter(({ slot }) => slot >= fromSlot)', 'filter(({ slot }) => !(slot < fromSlot))'),
    ],
  }),
];
