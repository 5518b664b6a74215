// Original file: synod/v1/agent_service.proto

import type { Welcome as _synod_v1_Welcome, Welcome__Output as _synod_v1_Welcome__Output } from '../../synod/v1/Welcome.js';
import type { Assignments as _synod_v1_Assignments, Assignments__Output as _synod_v1_Assignments__Output } from '../../synod/v1/Assignments.js';
import type { Cancellations as _synod_v1_Cancellations, Cancellations__Output as _synod_v1_Cancellations__Output } from '../../synod/v1/Cancellations.js';
import type { ReportsAcknowledged as _synod_v1_ReportsAcknowledged, ReportsAcknowledged__Output as _synod_v1_ReportsAcknowledged__Output } from '../../synod/v1/ReportsAcknowledged.js';
import type { TailLogs as _synod_v1_TailLogs, TailLogs__Output as _synod_v1_TailLogs__Output } from '../../synod/v1/TailLogs.js';
import type { Evictions as _synod_v1_Evictions, Evictions__Output as _synod_v1_Evictions__Output } from '../../synod/v1/Evictions.js';
import type { JournalAnswers as _synod_v1_JournalAnswers, JournalAnswers__Output as _synod_v1_JournalAnswers__Output } from '../../synod/v1/JournalAnswers.js';
import type { KeysTaken as _synod_v1_KeysTaken, KeysTaken__Output as _synod_v1_KeysTaken__Output } from '../../synod/v1/KeysTaken.js';
import type { Recall as _synod_v1_Recall, Recall__Output as _synod_v1_Recall__Output } from '../../synod/v1/Recall.js';

export interface SessionResponse {
  'welcome'?: (_synod_v1_Welcome | null) | undefined;
  'assignments'?: (_synod_v1_Assignments | null) | undefined;
  'cancellations'?: (_synod_v1_Cancellations | null) | undefined;
  'reportsAcknowledged'?: (_synod_v1_ReportsAcknowledged | null) | undefined;
  'tailLogs'?: (_synod_v1_TailLogs | null) | undefined;
  'evictions'?: (_synod_v1_Evictions | null) | undefined;
  'journalAnswers'?: (_synod_v1_JournalAnswers | null) | undefined;
  'keysTaken'?: (_synod_v1_KeysTaken | null) | undefined;
  'recall'?: (_synod_v1_Recall | null) | undefined;
  'message'?: "welcome"|"assignments"|"cancellations"|"reportsAcknowledged"|"tailLogs"|"evictions"|"journalAnswers"|"keysTaken"|"recall" | undefined;
}

export interface SessionResponse__Output {
  'welcome'?: (_synod_v1_Welcome__Output | null);
  'assignments'?: (_synod_v1_Assignments__Output | null);
  'cancellations'?: (_synod_v1_Cancellations__Output | null);
  'reportsAcknowledged'?: (_synod_v1_ReportsAcknowledged__Output | null);
  'tailLogs'?: (_synod_v1_TailLogs__Output | null);
  'evictions'?: (_synod_v1_Evictions__Output | null);
  'journalAnswers'?: (_synod_v1_JournalAnswers__Output | null);
  'keysTaken'?: (_synod_v1_KeysTaken__Output | null);
  'recall'?: (_synod_v1_Recall__Output | null);
  'message'?: "welcome"|"assignments"|"cancellations"|"reportsAcknowledged"|"tailLogs"|"evictions"|"journalAnswers"|"keysTaken"|"recall";
}
