// Original file: synod/v1/schedule_service.proto

export const DayOffPolicy = {
  DAY_OFF_POLICY_UNSPECIFIED: 'DAY_OFF_POLICY_UNSPECIFIED',
  DAY_OFF_POLICY_SKIP: 'DAY_OFF_POLICY_SKIP',
  DAY_OFF_POLICY_NEXT: 'DAY_OFF_POLICY_NEXT',
  DAY_OFF_POLICY_PREVIOUS: 'DAY_OFF_POLICY_PREVIOUS',
} as const;

export type DayOffPolicy =
  | 'DAY_OFF_POLICY_UNSPECIFIED'
  | 0
  | 'DAY_OFF_POLICY_SKIP'
  | 1
  | 'DAY_OFF_POLICY_NEXT'
  | 2
  | 'DAY_OFF_POLICY_PREVIOUS'
  | 3

export type DayOffPolicy__Output = typeof DayOffPolicy[keyof typeof DayOffPolicy]
