import { NOT_EXECUTABLE, NOT_FOUND } from '../../shared/execution/executable.js';
import { GuardError } from '../../shared/platform/errors.js';
import type { AttemptEnding } from '../../shared/protocol/guard-protocol.js';
import { messageOf } from '../../shared/platform/platform.js';
import { causeOf } from '../../shared/containers/engine-call.js';
import { ContainerError } from '../../shared/containers/errors.js';
import type { ContainerExit } from './running-container.js';

export type Outcome = Pick<
  AttemptEnding,
  'outcome' | 'exitCode' | 'message' | 'errorType' | 'causedByHost' | 'engineProblem' | 'failedTrial' | 'passedTrial'
>;

/** Podman's init process exits with status 1 if it can't run the command. Docker's uses 126 and 127, like a shell. */
const INIT_FAILURE = /^ERROR \(catatonit:\d+\): failed to exec pid1: (.*)\n$/;
/** The failures of a start that the job's definition causes. After any other, another try may succeed. */
const BAD_DEFINITION =
  /workdir .* does not exist|chdir to cwd|unable to find (user|group)|rlimit|not a directory|error mounting (?!.*"\/synod\/)|memory limit too low/i;

/** Decides the outcome of a container that nobody stopped. Only the engine's record tells the command's exit status. */
export function outcomeOfExit({ client, state, interrupted }: ContainerExit, program: string): Outcome {
  if (state?.phase === 'created') {
    const message = `its container did not start: ${causeOf(client)}`;
    return BAD_DEFINITION.test(message)
      ? { outcome: 'failed', exitCode: NOT_EXECUTABLE, message }
      : lostToHost(message);
  }
  if (state?.phase !== 'exited')
    return lostToHost('the connection to its container broke, or the container was removed');
  const { exitCode } = state;
  if (interrupted) return lostToHost('the container engine stopped it');
  if (exitCode === 0) return { outcome: 'succeeded', exitCode, message: '' };
  const [, initFailure] = (exitCode === 1 && INIT_FAILURE.exec(client.stderr)) || [];
  if (initFailure?.startsWith('No such file')) {
    return { outcome: 'failed', exitCode: NOT_FOUND, message: `command not found in the image: ${program}` };
  }
  if (initFailure !== undefined) {
    return { outcome: 'failed', exitCode: NOT_EXECUTABLE, message: `cannot execute ${program}: ${initFailure}` };
  }
  return { outcome: 'failed', exitCode, message: `exit status ${exitCode}` };
}

/** An attempt fails if its job is at fault. Otherwise it is lost, so that the job runs again, perhaps elsewhere. */
export function outcomeOfError(error: unknown, mayHaveRun: boolean): Outcome {
  const message = messageOf(error);
  if (error instanceof GuardError) return { outcome: 'failed', exitCode: NOT_EXECUTABLE, message };
  const errorType = mayHaveRun ? 'hostFailed' : 'notStarted';
  if (!(error instanceof ContainerError)) return { ...lostToHost(`the host could not run it: ${message}`), errorType };
  switch (error.facts.code) {
    case 'containerRefused':
      return { outcome: 'failed', exitCode: error.facts.exitCode, message };
    case 'pullTimedOut':
      return { outcome: 'timedOut', exitCode: null, message: `${message}: see the agent's --pull-timeout` };
    case 'trialFailed':
      return {
        ...lostToHost(`its host can't start the container: ${message}`),
        errorType: 'notStarted',
        engineProblem: message,
        failedTrial: error.facts.trial,
      };
    case 'engineFailed':
    case 'engineUnavailable':
      return { ...lostToHost(`the container engine failed: ${message}`), errorType, engineProblem: message };
  }
}

export function lostToHost(message: string): Outcome {
  return { outcome: 'lost', exitCode: null, message, causedByHost: true };
}
