// The polling of the device flow, as section 3.5 of RFC 8628 describes it.
import { SynodClientError, type NewSession, type SignInOutcome } from '@synod/client';
import { CliError, EXIT } from '../errors/failure.js';

/** How much each `slow_down` from the provider lengthens the polling interval. */
const SLOW_DOWN_MS = 5_000;
/** The sign-in fails when the provider has left this many polls in a row unanswered. */
const MAX_UNANSWERED_POLLS = 4;

export interface DevicePolls {
  readonly poll: () => Promise<SignInOutcome>;
  readonly sleep: (delayMs: number) => Promise<void>;
  readonly note: (line: string) => void;
}

/** Polls until the person has confirmed the device. */
export async function pollForSession(firstIntervalMs: number, { poll, sleep, note }: DevicePolls): Promise<NewSession> {
  let intervalMs = firstIntervalMs;
  // The causes of the polls that have failed since the provider's last answer.
  let problems: string[] = [];
  while (problems.length < MAX_UNANSWERED_POLLS) {
    await sleep(intervalMs * 2 ** problems.length);
    const { session, slowDown, problem } = await poll().catch((error: unknown) => {
      // A poll whose answer was lost may have used up the code.
      const isSpent = error instanceof SynodClientError && error.facts.reason === 'CODE_REFUSED';
      throw isSpent && problems.length > 0 ? providerFailed(problems) : error;
    });
    if (session) return session;
    if (problem && problems.length === 0) note(`${problem}; still trying, press Ctrl-C to leave`);
    if (slowDown && !problem) intervalMs += SLOW_DOWN_MS;
    problems = problem ? [...problems, problem] : [];
  }
  throw providerFailed(problems);
}

function providerFailed([firstProblem]: readonly string[]): CliError {
  return new CliError('signInFailed', `${firstProblem}; sign in again when that is fixed`, EXIT.unavailable);
}
