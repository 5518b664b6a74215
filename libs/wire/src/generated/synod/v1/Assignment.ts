// Original file: synod/v1/agent_service.proto

import type { JobSpec as _synod_v1_JobSpec, JobSpec__Output as _synod_v1_JobSpec__Output } from '../../synod/v1/JobSpec.js';
import type { PartInput as _synod_v1_PartInput, PartInput__Output as _synod_v1_PartInput__Output } from '../../synod/v1/PartInput.js';
import type { RunInputs as _synod_v1_RunInputs, RunInputs__Output as _synod_v1_RunInputs__Output } from '../../synod/v1/RunInputs.js';
import type { JournalEntry as _synod_v1_JournalEntry, JournalEntry__Output as _synod_v1_JournalEntry__Output } from '../../synod/v1/JournalEntry.js';
import type { Long } from '@grpc/proto-loader';

export interface Assignment {
  'jobId'?: (string) | undefined;
  'attempt'?: (number) | undefined;
  'fencingToken'?: (number | string | Long) | undefined;
  'spec'?: (_synod_v1_JobSpec | null) | undefined;
  'part'?: (_synod_v1_PartInput | null) | undefined;
  'gpus'?: readonly (number)[] | undefined;
  'prefetched'?: (boolean) | undefined;
  'inputs'?: (_synod_v1_RunInputs | null) | undefined;
  'failedAttempts'?: (number) | undefined;
  'triesLeft'?: (number) | undefined;
  'acceptsRetryAdvice'?: (boolean) | undefined;
  'hasRetryPolicy'?: (boolean) | undefined;
  'notRetriedErrors'?: readonly (string)[] | undefined;
  'journalScope'?: (string) | undefined;
  'journal'?: readonly (_synod_v1_JournalEntry)[] | undefined;
  'journalVersion'?: (number) | undefined;
  'assignedAtMs'?: (number | string | Long) | undefined;
  'cleansUp'?: (boolean) | undefined;
  'values'?: (boolean) | undefined;
  'inlineResultMaxBytes'?: (number) | undefined;
  'cleansUpAfterTimeout'?: (boolean) | undefined;
  'overtakes'?: (boolean) | undefined;
  'keyIsFree'?: (boolean) | undefined;
  'wasOnlyDeferred'?: (boolean) | undefined;
  'recallable'?: (boolean) | undefined;
  'patches'?: ({[key: string]: boolean}) | undefined;
  'publishedPosition'?: (number | string | Long) | undefined;
  'pendingPatches'?: readonly (string)[] | undefined;
  'mayHaveUnrecordedStep'?: (boolean) | undefined;
  '_recallable'?: "recallable" | undefined;
  '_mayHaveUnrecordedStep'?: "mayHaveUnrecordedStep" | undefined;
  '_assignedAtMs'?: "assignedAtMs" | undefined;
  '_cleansUpAfterTimeout'?: "cleansUpAfterTimeout" | undefined;
  '_overtakes'?: "overtakes" | undefined;
  '_keyIsFree'?: "keyIsFree" | undefined;
  '_wasOnlyDeferred'?: "wasOnlyDeferred" | undefined;
}

export interface Assignment__Output {
  'jobId': (string);
  'attempt': (number);
  'fencingToken': (string);
  'spec': (_synod_v1_JobSpec__Output | null);
  'part': (_synod_v1_PartInput__Output | null);
  'gpus': (number)[];
  'prefetched': (boolean);
  'inputs': (_synod_v1_RunInputs__Output | null);
  'failedAttempts': (number);
  'triesLeft': (number);
  'acceptsRetryAdvice': (boolean);
  'hasRetryPolicy': (boolean);
  'notRetriedErrors': (string)[];
  'journalScope': (string);
  'journal': (_synod_v1_JournalEntry__Output)[];
  'journalVersion': (number);
  'assignedAtMs'?: (string);
  'cleansUp': (boolean);
  'values': (boolean);
  'inlineResultMaxBytes': (number);
  'cleansUpAfterTimeout'?: (boolean);
  'overtakes'?: (boolean);
  'keyIsFree'?: (boolean);
  'wasOnlyDeferred'?: (boolean);
  'recallable'?: (boolean);
  'patches': ({[key: string]: boolean});
  'publishedPosition': (string);
  'pendingPatches': (string)[];
  'mayHaveUnrecordedStep'?: (boolean);
  '_recallable'?: "recallable";
  '_mayHaveUnrecordedStep'?: "mayHaveUnrecordedStep";
  '_assignedAtMs'?: "assignedAtMs";
  '_cleansUpAfterTimeout'?: "cleansUpAfterTimeout";
  '_overtakes'?: "overtakes";
  '_keyIsFree'?: "keyIsFree";
  '_wasOnlyDeferred'?: "wasOnlyDeferred";
}
