// Original file: synod/v1/agent_service.proto

import type { AttemptRef as _synod_v1_AttemptRef, AttemptRef__Output as _synod_v1_AttemptRef__Output } from '../../synod/v1/AttemptRef.js';
import type { StepOutcome as _synod_v1_StepOutcome, StepOutcome__Output as _synod_v1_StepOutcome__Output } from '../../synod/v1/StepOutcome.js';
import type { SignalWait as _synod_v1_SignalWait, SignalWait__Output as _synod_v1_SignalWait__Output } from '../../synod/v1/SignalWait.js';
import type { Call as _synod_v1_Call, Call__Output as _synod_v1_Call__Output } from '../../synod/v1/Call.js';
import type { Receive as _synod_v1_Receive, Receive__Output as _synod_v1_Receive__Output } from '../../synod/v1/Receive.js';
import type { JournalEntryKind as _synod_v1_JournalEntryKind, JournalEntryKind__Output as _synod_v1_JournalEntryKind__Output } from '../../synod/v1/JournalEntryKind.js';
import type { Select as _synod_v1_Select, Select__Output as _synod_v1_Select__Output } from '../../synod/v1/Select.js';
import type { Publish as _synod_v1_Publish, Publish__Output as _synod_v1_Publish__Output } from '../../synod/v1/Publish.js';
import type { Long } from '@grpc/proto-loader';

export interface JournalWrite {
  'sequence'?: (number | string | Long) | undefined;
  'attempt'?: (_synod_v1_AttemptRef | null) | undefined;
  'name'?: (string) | undefined;
  'step'?: (_synod_v1_StepOutcome | null) | undefined;
  'sleepMs'?: (number | string | Long) | undefined;
  'signal'?: (_synod_v1_SignalWait | null) | undefined;
  'call'?: (_synod_v1_Call | null) | undefined;
  'receive'?: (_synod_v1_Receive | null) | undefined;
  'caught'?: (boolean) | undefined;
  'cancelled'?: (_synod_v1_JournalEntryKind) | undefined;
  'start'?: (_synod_v1_Call | null) | undefined;
  'select'?: (_synod_v1_Select | null) | undefined;
  'cancelCall'?: (string) | undefined;
  'publish'?: (_synod_v1_Publish | null) | undefined;
  'patch'?: (boolean) | undefined;
  'openWait'?: (string) | undefined;
  'withdrawn'?: (boolean) | undefined;
  'entry'?: "step"|"sleepMs"|"signal"|"call"|"receive"|"caught"|"cancelled"|"start"|"select"|"cancelCall"|"publish"|"patch"|"withdrawn" | undefined;
}

export interface JournalWrite__Output {
  'sequence': (string);
  'attempt': (_synod_v1_AttemptRef__Output | null);
  'name': (string);
  'step'?: (_synod_v1_StepOutcome__Output | null);
  'sleepMs'?: (string);
  'signal'?: (_synod_v1_SignalWait__Output | null);
  'call'?: (_synod_v1_Call__Output | null);
  'receive'?: (_synod_v1_Receive__Output | null);
  'caught'?: (boolean);
  'cancelled'?: (_synod_v1_JournalEntryKind__Output);
  'start'?: (_synod_v1_Call__Output | null);
  'select'?: (_synod_v1_Select__Output | null);
  'cancelCall'?: (string);
  'publish'?: (_synod_v1_Publish__Output | null);
  'patch'?: (boolean);
  'openWait': (string);
  'withdrawn'?: (boolean);
  'entry'?: "step"|"sleepMs"|"signal"|"call"|"receive"|"caught"|"cancelled"|"start"|"select"|"cancelCall"|"publish"|"patch"|"withdrawn";
}
