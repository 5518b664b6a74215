import { TypedError } from '@synod/base';

/** Why a command line, an environment or a configuration file was refused. */
export type UsageErrorCode =
  | 'unknownFlag'
  | 'unknownCommand'
  | 'duplicateFlag'
  | 'unexpectedArgument'
  | 'missingValue'
  | 'missingOption'
  | 'invalidValue'
  | 'outOfRange'
  | 'invalidCombination'
  | 'notText'
  | 'configUnreadable'
  | 'configInvalid'
  | 'unknownKey';

export interface UsageFacts {
  readonly code: UsageErrorCode;
  /** The flag, variable or key that caused the error, as the user wrote it. */
  readonly option?: string;
  /** If `option` names a file that isn't text or valid YAML: the line of the fault, from 1. */
  readonly line?: number;
  /** The closest valid name, if the user seems to have made a typo. */
  readonly suggestion?: string;
}

/** An error in the user's input. The message is one line that says what to do, and no stack trace is shown. */
export class UsageError extends TypedError<UsageFacts> {
  readonly exitStatus = 2;
}

/** Thrown for `--help` and `--version`. The caller prints `output` on stdout and exits with status 0. */
export class InformationRequested extends Error {
  override readonly name = 'InformationRequested';
  readonly exitStatus = 0;

  constructor(readonly output: string) {
    super('information requested');
  }
}
