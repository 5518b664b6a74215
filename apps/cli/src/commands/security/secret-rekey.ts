import type { Command } from 'commander';
import { withExamples } from '../../flags/flags.js';
import type { CliSession } from '../../session/session.js';
import { counted } from '../../text/counted.js';

export function addRekeyCommand(secret: Command, session: CliSession): void {
  const rekey = secret
    .command('rekey')
    .summary('encrypt all secrets with the first key of the key file')
    .description(
      'Run it after you have put a new key into the first line of every coordinator’s --secrets-key-file. ' +
        'When it has succeeded, the other keys can be removed: see docs/operating/secrets-key.md',
    );
  withExamples(rekey, [['synod secret rekey', 'the values stay the same, and jobs keep running']]);
  rekey.action(async () => {
    const outcome = await session.client.secrets.rekey();
    const { rekeyed, keyFingerprint, warnings } = outcome;
    await session.show(
      outcome,
      () =>
        `${counted(rekeyed, 'secret was', 'secrets were')} encrypted again. All secrets now use the key ${keyFingerprint}, so other keys can be removed\n`,
    );
    for (const warning of warnings) session.note(`warning: ${warning}`);
  });
}
