import type { SetScheduleResult, WebhookSkipAnswer, WebhookSpec, WebhookVerification } from '@synod/client';
import { option, UsageError } from '@synod/config';
import { newWebhookKey } from '@synod/contracts';
import { placeholderInSecret } from '@synod/job-file';
import { ENUM_NAMES, WEBHOOK_KEY_GRACE_MAX_MS } from '@synod/wire';
import { Option, type Command } from 'commander';
import { checked } from '../flags/flags.js';
import type { CliIo } from '../io/io.js';
import { readText } from '../io/text-file.js';

export interface WebhookFlags {
  readonly webhook?: WebhookVerification;
  readonly webhookKeyFile?: string;
  readonly newWebhookKey?: boolean;
  readonly webhookKeyGrace?: number;
  readonly webhookOnSkip?: WebhookSkipAnswer;
}

const grace = option.durationMs({ summary: '', minMs: 0, maxMs: WEBHOOK_KEY_GRACE_MAX_MS });

export function addWebhookFlags(command: Command): void {
  const flags = [
    new Option('--webhook <verify>', 'let POST /v1/hooks/ID trigger the schedule, and verify senders this way').choices(
      Object.keys(ENUM_NAMES.WebhookVerification),
    ),
    new Option(
      '--webhook-key-file <file>',
      "read the webhook's key from this file, or - for standard input (default: keep the key, or generate the first)",
    ),
    new Option('--new-webhook-key', "replace the webhook's key with a generated one, and print it").conflicts(
      'webhookKeyFile',
    ),
    new Option('--webhook-key-grace <duration>', 'how long a replaced key stays valid (default 0)').argParser(
      checked('--webhook-key-grace', grace),
    ),
    new Option(
      '--webhook-on-skip <answer>',
      'answer a delivery that a pause or the overlap policy skips with 200 or with 409 (default: 200 only for GitLab)',
    ).choices(Object.keys(ENUM_NAMES.WebhookSkipAnswer)),
  ];
  for (const flag of flags) command.addOption(flag.helpGroup('Webhook:'));
}

/** Returns the fields of the webhook that the flags set. */
export async function webhookFields(io: CliIo, flags: WebhookFlags): Promise<Partial<WebhookSpec>> {
  const { webhook: verify, webhookKeyGrace: keyGraceMs, webhookOnSkip: onSkip } = flags;
  const key = await keyOf(io, flags);
  return {
    ...(verify === undefined ? {} : { verify }),
    ...(key === undefined ? {} : { key }),
    ...(keyGraceMs === undefined ? {} : { keyGraceMs }),
    ...(onSkip === undefined ? {} : { onSkip }),
  };
}

/** Applies the flags' fields to a schedule's webhook. @throws UsageError if they don't say how to verify a new one */
export function editedWebhook(
  before: WebhookSpec | undefined,
  fields: Partial<WebhookSpec>,
): { readonly webhook?: WebhookSpec } {
  const verify = fields.verify ?? before?.verify;
  if (verify !== undefined) return { webhook: { ...before, ...fields, verify } };
  if (Object.keys(fields).length === 0) return {};
  const subject = fields.onSkip === undefined ? 'a key' : '--webhook-on-skip';
  const message = `${subject} needs a webhook: give --webhook with token, github, standard or stripe`;
  throw new UsageError({ code: 'invalidCombination', option: '--webhook' }, message);
}

/** Adds the key that `--new-webhook-key` has generated to the result, as if the cluster had generated it. */
export function withNewKey(
  set: SetScheduleResult,
  flags: WebhookFlags,
  { key }: Partial<WebhookSpec>,
): SetScheduleResult {
  return flags.newWebhookKey === true && key !== undefined ? { ...set, webhookKey: key } : set;
}

async function keyOf(io: CliIo, { webhookKeyFile, newWebhookKey: isNew }: WebhookFlags): Promise<string | undefined> {
  if (isNew === true) return newWebhookKey();
  if (webhookKeyFile === undefined) return undefined;
  const key = (await readText(io, webhookKeyFile)).replace(/\r?\n$/, '');
  const placeholder = placeholderInSecret(key);
  if (key !== '' && placeholder === undefined) return key;
  const problem = placeholder === undefined ? 'is empty' : `has ${placeholder}, which nothing expands`;
  const message = `--webhook-key-file ${webhookKeyFile} ${problem}: put the key into it`;
  throw new UsageError({ code: 'invalidValue', option: '--webhook-key-file' }, message);
}
