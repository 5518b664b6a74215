import { TypedError } from '@synod/base';
import { UsageError } from '@synod/config';
import { problemAt, type Place, type Problem } from './problems.js';

export interface JobFileFacts extends Pick<Problem, 'file' | 'line'> {
  readonly code: 'fileMalformed' | 'filesRefused';
}

/** A mistake in a job file. The message is one line for the user, which begins with the place. */
export class JobFileError extends TypedError<JobFileFacts> {
  constructor(code: JobFileFacts['code'], { file, line, message }: Problem) {
    super({ code, file, line }, message);
  }

  get problem(): Problem {
    return { file: this.facts.file, line: this.facts.line, message: this.message };
  }
}

/** Runs a function of `@synod/config` on the text at `place`, and turns its usage error into a {@link JobFileError}. */
export function readAt<Value>(place: Place, read: () => Value): Value {
  try {
    return read();
  } catch (error) {
    throw error instanceof UsageError ? new JobFileError('fileMalformed', problemOf(error, place)) : error;
  }
}

/** Places an error from outside this library. An error about the encoding or the YAML syntax knows its own line. */
export function problemOf(error: Error, place: Place): Problem {
  const problem = problemAt(place, error.message);
  return error instanceof UsageError ? { ...problem, line: error.facts.line ?? problem.line } : problem;
}
