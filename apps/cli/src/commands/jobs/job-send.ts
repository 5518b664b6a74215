import type { JobSpec } from '@synod/client';
import { UsageError, type UsageCommand } from '@synod/config';
import { withExamples } from '../../flags/flags.js';
import { keyWithoutPlaceholder } from '../../flags/key-flags.js';
import type { CliIo } from '../../io/io.js';
import { readText } from '../../io/text-file.js';
import { keyOptions } from '../../job-options/job-options.js';
import type { CliSession } from '../../session/session.js';
import { keyLifetimeFlags } from '../../job-options/unique-options.js';

interface SendFlags {
  readonly data?: string;
  readonly dataFile?: string;
  readonly idempotencyKey?: string;
  readonly handler?: string;
  readonly queue?: string;
  readonly payload?: string;
  readonly uniqueFor?: number;
  readonly consumer?: boolean;
}

export function addSend(job: UsageCommand, session: CliSession): void {
  const command = job
    .command('send')
    .summary("send a message to a job's handler")
    .description(
      "Appends a message to a job's mailbox, from which its handler takes it with receive. With --handler, the job " +
        "is named by its unique key: the message goes to the key's started job, or else to its pending job, or " +
        'else to a new job.',
    )
    .argument('<id>', 'id of the job, or with --handler its unique key')
    .argument('<topic>', 'topic of the message')
    .option('--data <json>', 'data of the message')
    .option('--data-file <file>', 'read the data from this file; - reads standard input')
    .option(
      '--idempotency-key <key>',
      'repeating the command with the same key adds no second message',
      keyWithoutPlaceholder('--idempotency-key'),
    )
    .option('--handler <name>', 'send by unique key, and create a job for this handler if the key has none')
    .option('--queue <name>', 'with --handler: queue of the job (default "default")')
    .option('--payload <text>', 'with --handler: input for the handler, if the job is created');
  for (const flag of keyLifetimeFlags()) command.addOption(flag);
  withExamples(command, [
    [`synod job send ID add --data '{"item": "tea"}'`, 'send a message with the topic add'],
    [
      'synod job send account:7 deposit --data 20 --handler account --consumer',
      'send to the job with the unique key account:7',
    ],
  ]);
  command.action(async (id: string, topic: string, flags: SendFlags) => {
    const options = { ...keyOptions(flags), dataText: await dataOf(session.io, flags) };
    const result = await session.client.send(recipientOf(id, flags), topic, undefined, options);
    await session.show(result, ({ jobId, created, replayed }) => {
      if (replayed) return `the message was sent to job ${jobId} before\n`;
      return `the message is sent to ${created ? 'the new job' : 'job'} ${jobId}\n`;
    });
  });
}

async function dataOf(io: CliIo, { data, dataFile }: SendFlags): Promise<string | undefined> {
  const option = dataFile === undefined ? '--data' : '--data-file';
  if (data !== undefined && dataFile !== undefined) {
    throw new UsageError({ code: 'invalidCombination', option }, '--data-file and --data exclude each other');
  }
  const text = dataFile === undefined ? data : await readText(io, dataFile);
  // An empty value usually comes from an unset shell variable or a failed command, and a message can't be taken back.
  if (text === '') throw new UsageError({ code: 'missingValue' }, `${option} is empty: give JSON, or leave it out`);
  return text;
}

function recipientOf(id: string, { handler, queue, payload, uniqueFor, consumer }: SendFlags): string | JobSpec {
  if (handler !== undefined) {
    return {
      uniqueKey: keyWithoutPlaceholder('the unique key')(id),
      handler: { handler, payload: Buffer.from(payload ?? '') },
      ...(queue !== undefined && { queue }),
      ...(uniqueFor !== undefined && { uniqueForMs: uniqueFor }),
      ...(consumer && { consumer }),
    };
  }
  const flagsOfJob = { '--payload': payload, '--queue': queue, '--unique-for': uniqueFor, '--consumer': consumer };
  const option = Object.entries(flagsOfJob).find(([, value]) => value !== undefined)?.[0];
  if (option === undefined) return id;
  throw new UsageError(
    { code: 'invalidCombination', option },
    `${option} describes the job of a unique key, and needs --handler; the message itself takes --data`,
  );
}
