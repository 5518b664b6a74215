// Original file: synod/v1/job_service.proto

export const LeaderHint = {
  LEADER_HINT_UNSPECIFIED: 'LEADER_HINT_UNSPECIFIED',
  LEADER_HINT_FIND: 'LEADER_HINT_FIND',
  LEADER_HINT_LEAVE: 'LEADER_HINT_LEAVE',
} as const;

export type LeaderHint =
  | 'LEADER_HINT_UNSPECIFIED'
  | 0
  | 'LEADER_HINT_FIND'
  | 1
  | 'LEADER_HINT_LEAVE'
  | 2

export type LeaderHint__Output = typeof LeaderHint[keyof typeof LeaderHint]
