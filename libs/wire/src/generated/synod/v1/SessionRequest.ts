// Original file: synod/v1/agent_service.proto

import type { Hello as _synod_v1_Hello, Hello__Output as _synod_v1_Hello__Output } from '../../synod/v1/Hello.js';
import type { Reports as _synod_v1_Reports, Reports__Output as _synod_v1_Reports__Output } from '../../synod/v1/Reports.js';
import type { Goodbye as _synod_v1_Goodbye, Goodbye__Output as _synod_v1_Goodbye__Output } from '../../synod/v1/Goodbye.js';
import type { Draining as _synod_v1_Draining, Draining__Output as _synod_v1_Draining__Output } from '../../synod/v1/Draining.js';
import type { Ready as _synod_v1_Ready, Ready__Output as _synod_v1_Ready__Output } from '../../synod/v1/Ready.js';
import type { OutputWritten as _synod_v1_OutputWritten, OutputWritten__Output as _synod_v1_OutputWritten__Output } from '../../synod/v1/OutputWritten.js';
import type { JournalWrites as _synod_v1_JournalWrites, JournalWrites__Output as _synod_v1_JournalWrites__Output } from '../../synod/v1/JournalWrites.js';
import type { Resize as _synod_v1_Resize, Resize__Output as _synod_v1_Resize__Output } from '../../synod/v1/Resize.js';

export interface SessionRequest {
  'hello'?: (_synod_v1_Hello | null) | undefined;
  'reports'?: (_synod_v1_Reports | null) | undefined;
  'goodbye'?: (_synod_v1_Goodbye | null) | undefined;
  'draining'?: (_synod_v1_Draining | null) | undefined;
  'ready'?: (_synod_v1_Ready | null) | undefined;
  'outputWritten'?: (_synod_v1_OutputWritten | null) | undefined;
  'journalWrites'?: (_synod_v1_JournalWrites | null) | undefined;
  'resize'?: (_synod_v1_Resize | null) | undefined;
  'message'?: "hello"|"reports"|"goodbye"|"draining"|"ready"|"outputWritten"|"journalWrites"|"resize" | undefined;
}

export interface SessionRequest__Output {
  'hello'?: (_synod_v1_Hello__Output | null);
  'reports'?: (_synod_v1_Reports__Output | null);
  'goodbye'?: (_synod_v1_Goodbye__Output | null);
  'draining'?: (_synod_v1_Draining__Output | null);
  'ready'?: (_synod_v1_Ready__Output | null);
  'outputWritten'?: (_synod_v1_OutputWritten__Output | null);
  'journalWrites'?: (_synod_v1_JournalWrites__Output | null);
  'resize'?: (_synod_v1_Resize__Output | null);
  'message'?: "hello"|"reports"|"goodbye"|"draining"|"ready"|"outputWritten"|"journalWrites"|"resize";
}
