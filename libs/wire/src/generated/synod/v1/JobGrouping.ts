// Original file: synod/v1/job_sets.proto

export const JobGrouping = {
  JOB_GROUPING_UNSPECIFIED: 'JOB_GROUPING_UNSPECIFIED',
  JOB_GROUPING_STATE: 'JOB_GROUPING_STATE',
  JOB_GROUPING_QUEUE: 'JOB_GROUPING_QUEUE',
  JOB_GROUPING_SCHEDULE: 'JOB_GROUPING_SCHEDULE',
  JOB_GROUPING_WORKER: 'JOB_GROUPING_WORKER',
} as const;

export type JobGrouping =
  | 'JOB_GROUPING_UNSPECIFIED'
  | 0
  | 'JOB_GROUPING_STATE'
  | 1
  | 'JOB_GROUPING_QUEUE'
  | 2
  | 'JOB_GROUPING_SCHEDULE'
  | 3
  | 'JOB_GROUPING_WORKER'
  | 4

export type JobGrouping__Output = typeof JobGrouping[keyof typeof JobGrouping]
