// Original file: synod/v1/job.proto

export const DuplicatePolicy = {
  DUPLICATE_POLICY_UNSPECIFIED: 'DUPLICATE_POLICY_UNSPECIFIED',
  DUPLICATE_POLICY_KEEP: 'DUPLICATE_POLICY_KEEP',
  DUPLICATE_POLICY_REPLACE: 'DUPLICATE_POLICY_REPLACE',
  DUPLICATE_POLICY_DROP: 'DUPLICATE_POLICY_DROP',
} as const;

export type DuplicatePolicy =
  | 'DUPLICATE_POLICY_UNSPECIFIED'
  | 0
  | 'DUPLICATE_POLICY_KEEP'
  | 1
  | 'DUPLICATE_POLICY_REPLACE'
  | 2
  | 'DUPLICATE_POLICY_DROP'
  | 3

export type DuplicatePolicy__Output = typeof DuplicatePolicy[keyof typeof DuplicatePolicy]
