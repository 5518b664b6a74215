// Original file: synod/v1/agent_service.proto

export const PodOutcome = {
  POD_OUTCOME_UNSPECIFIED: 'POD_OUTCOME_UNSPECIFIED',
  POD_OUTCOME_FAILED: 'POD_OUTCOME_FAILED',
  POD_OUTCOME_STOPPED: 'POD_OUTCOME_STOPPED',
  POD_OUTCOME_ABANDONED: 'POD_OUTCOME_ABANDONED',
} as const;

export type PodOutcome =
  | 'POD_OUTCOME_UNSPECIFIED'
  | 0
  | 'POD_OUTCOME_FAILED'
  | 1
  | 'POD_OUTCOME_STOPPED'
  | 2
  | 'POD_OUTCOME_ABANDONED'
  | 3

export type PodOutcome__Output = typeof PodOutcome[keyof typeof PodOutcome]
