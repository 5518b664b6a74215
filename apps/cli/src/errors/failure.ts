import { InvariantViolation, TypedError } from '@synod/base';
import { SynodClientError, type SynodClientErrorCode } from '@synod/client';
import { UsageError } from '@synod/config';
import { JobFileError } from '@synod/job-file';
import type { Command } from 'commander';
import { flagName, violationsText } from '../text/field-names.js';
import { shellWord } from '../text/shell-word.js';

/** The CLI's exit statuses. `synod --help` lists them. */
export const EXIT = {
  ok: 0,
  failure: 1,
  usage: 2,
  notFound: 3,
  unavailable: 4,
  timedOut: 124,
  interrupted: 130,
  /** 128 + SIGPIPE, which is what shells report for a process killed by that signal. */
  brokenPipe: 141,
} as const;

export type CliErrorCode =
  | 'fileUnreadable'
  | 'fileMalformed'
  | 'fileExists'
  | 'filesRefused'
  | 'inputTooLarge'
  | 'nothingToDownload'
  | 'portInUse'
  | 'directoryInUse'
  | 'directoryDiffers'
  | 'leftovers'
  | 'platformUnsupported'
  | 'buildMissing'
  | 'consulMissing'
  | 'childFailed'
  | 'notReady'
  | 'clusterTooOld'
  | 'joinRefused'
  | 'kubernetesFailed'
  | 'planRefused'
  | 'callerWentOn'
  | 'jobUnknown'
  | 'contextUnknown'
  | 'localClusterUnknown'
  | 'recordUnknown'
  | 'signInFailed'
  | 'spoolFailed'
  | 'tokenUnknown'
  | 'waitedTooLong';

/** An error detected by the CLI itself. The message is one line that tells the user what to do. */
export class CliError extends TypedError<{ readonly code: CliErrorCode }> {
  constructor(
    code: CliErrorCode,
    message: string,
    readonly exitStatus: number = EXIT.failure,
  ) {
    super({ code }, message);
  }
}

const CLIENT_STATUS: Readonly<Partial<Record<SynodClientErrorCode, number>>> = {
  invalidArgument: EXIT.usage,
  notFound: EXIT.notFound,
  unavailable: EXIT.unavailable,
  deadlineExceeded: EXIT.unavailable,
  resourceExhausted: EXIT.unavailable,
  waitTimedOut: EXIT.timedOut,
};

const RISKS_OF_COMMANDS: Readonly<Record<string, string>> = {
  send: 'the message may still arrive: to repeat this without a second message',
  backfill: 'only some of the runs may have fired: to fire the rest',
};

/**
 * If a write failed but may have taken effect, returns the underlying error and advice on how to
 * retry safely. Any other error is returned unchanged, without advice.
 */
export function splitRetryAdvice(
  error: unknown,
  command?: Command,
): { readonly fault: unknown; readonly advice: string } {
  if (!(error instanceof SynodClientError)) return { fault: error, advice: '' };
  const { idempotencyKey: key, mayHaveTakenEffect, addresses } = error.facts;
  const fault = error.cause instanceof SynodClientError ? error.cause : error;
  if (key !== undefined) {
    const risk =
      RISKS_OF_COMMANDS[command?.name() ?? ''] ?? 'the job may still run: to repeat this without a second job';
    return { fault, advice: `; ${risk}, add --idempotency-key ${shellWord(key)}` };
  }
  // The error's own message has this advice too, but an error with addresses is shown as a diagnosis of those.
  if (mayHaveTakenEffect && addresses.length > 0) {
    return { fault, advice: '; the command may have taken effect: check before you repeat it' };
  }
  return { fault: error, advice: '' };
}

/**
 * Converts an error to a one-line message and an exit status, never a stack trace. Invalid fields are named by the
 * matching flags of `command`.
 */
export function describeFailure(error: unknown, command?: Command): { readonly line: string; readonly status: number } {
  if (error instanceof UsageError) return { line: error.message, status: error.exitStatus };
  if (error instanceof CliError) return { line: error.message, status: error.exitStatus };
  if (error instanceof JobFileError) return { line: error.message, status: EXIT.usage };
  if (error instanceof SynodClientError) {
    const status = isNotCoordinator(error) ? EXIT.unavailable : CLIENT_STATUS[error.code];
    return { line: clientLine(error, command), status: status ?? EXIT.failure };
  }
  if (error instanceof InvariantViolation || !(error instanceof Error))
    return { line: `internal error: ${String(error)}; please report it`, status: EXIT.failure };
  return { line: error.message, status: EXIT.failure };
}

function clientLine(error: SynodClientError, command: Command | undefined): string {
  const { addresses, violations } = error.facts;
  if (error.facts.reason === 'OUT_OF_DESCRIPTORS') return firstLine(error);
  // The cluster itself is healthy.
  if (error.facts.reason === 'PROVIDER_UNREACHABLE') return causeLine(error);
  if (error.code === 'unavailable' && addresses.length > 0) {
    const tried = addresses.join(', ');
    return error.facts.reason === 'UNREACHABLE'
      ? `no coordinator reachable at ${tried}`
      : `the cluster does not serve (asked ${tried}): ${causeLine(error)}; look at it with: synod cluster status`;
  }
  // Two kinds of server answer `unimplemented` without a Synod reason code: one that is not a coordinator, and a
  // coordinator that is too old.
  if (isNotCoordinator(error))
    return `what answers there does not know this request: give the --address of a coordinator (a registry listens on 7400, coordinators on 7401 and on), or upgrade the cluster`;
  if (violations.length > 0) return violationsText(violations, (field) => flagName(command, field));
  return firstLine(error);
}

function isNotCoordinator({ code, facts, message }: SynodClientError): boolean {
  return (code === 'unimplemented' && facts.reason === '') || message.startsWith('Received HTTP status code');
}

/** Returns the first line of the last error that the client received before it gave up. */
function causeLine(error: SynodClientError): string {
  return firstLine(error.cause instanceof SynodClientError ? error.cause : error).replace(/\.$/, '');
}

function firstLine(error: Error): string {
  return error.message.split('\n')[0] ?? error.message;
}
