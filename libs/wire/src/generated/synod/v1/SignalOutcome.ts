// Original file: synod/v1/job_service.proto

export const SignalOutcome = {
  SIGNAL_OUTCOME_UNSPECIFIED: 'SIGNAL_OUTCOME_UNSPECIFIED',
  SIGNAL_OUTCOME_DELIVERED: 'SIGNAL_OUTCOME_DELIVERED',
  SIGNAL_OUTCOME_KEPT: 'SIGNAL_OUTCOME_KEPT',
  SIGNAL_OUTCOME_REPEATED: 'SIGNAL_OUTCOME_REPEATED',
} as const;

export type SignalOutcome =
  | 'SIGNAL_OUTCOME_UNSPECIFIED'
  | 0
  | 'SIGNAL_OUTCOME_DELIVERED'
  | 1
  | 'SIGNAL_OUTCOME_KEPT'
  | 2
  | 'SIGNAL_OUTCOME_REPEATED'
  | 3

export type SignalOutcome__Output = typeof SignalOutcome[keyof typeof SignalOutcome]
