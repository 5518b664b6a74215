import type { UsageCommand } from '@synod/config';
import { withExamples } from '../../flags/flags.js';
import type { CliSession } from '../../session/session.js';
import { keyOption, type KeyFlags } from './key-flag.js';
import { addPauseFlags, pause, resume, type PauseFlags } from './pauses.js';

export function addQueuePause(queue: UsageCommand, session: CliSession): void {
  const command = queue
    .command('pause')
    .summary("stop starting a queue's jobs, or those of one limit key; running jobs continue")
    .argument('<queue>', 'name of the queue')
    .addOption(keyOption('pause only this limit key; the queue needs --max-running-per-key'));
  addPauseFlags(command);
  withExamples(command, [
    ['synod queue pause mail --reason "server moves"', 'pause until you run synod queue resume mail'],
    ['synod queue pause mail --for 5m', 'pause for five minutes'],
    ['synod queue pause import --key acme --for 10m', "pause one customer, while the others' jobs go on"],
  ]);
  command.action((name: string, flags: PauseFlags) => pause(session, { kind: 'queue', name }, flags));
}

export function addQueueResume(queue: UsageCommand, session: CliSession): void {
  const command = queue
    .command('resume')
    .summary('resume a paused queue, or one of its limit keys')
    .argument('<queue>', 'name of the queue')
    .addOption(keyOption('resume only this limit key'));
  withExamples(command, [
    ['synod queue resume mail', 'pending jobs start again, except those of paused keys'],
    ['synod queue resume import --key acme', "end one customer's pause"],
  ]);
  command.action((name: string, flags: KeyFlags) => resume(session, { kind: 'queue', name }, flags));
}
