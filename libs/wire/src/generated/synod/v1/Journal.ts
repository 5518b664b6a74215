// Original file: synod/v1/job.proto

import type { JournalEntry as _synod_v1_JournalEntry, JournalEntry__Output as _synod_v1_JournalEntry__Output } from '../../synod/v1/JournalEntry.js';

export interface Journal {
  'entries'?: readonly (_synod_v1_JournalEntry)[] | undefined;
  'waitsFor'?: (string) | undefined;
  'hidden'?: (boolean) | undefined;
  '_waitsFor'?: "waitsFor" | undefined;
}

export interface Journal__Output {
  'entries': (_synod_v1_JournalEntry__Output)[];
  'waitsFor'?: (string);
  'hidden': (boolean);
  '_waitsFor'?: "waitsFor";
}
