// Original file: synod/v1/job_service.proto

export const JobSort = {
  JOB_SORT_UNSPECIFIED: 'JOB_SORT_UNSPECIFIED',
  JOB_SORT_FINISHED: 'JOB_SORT_FINISHED',
  JOB_SORT_DUE: 'JOB_SORT_DUE',
  JOB_SORT_PRIORITY: 'JOB_SORT_PRIORITY',
} as const;

export type JobSort =
  | 'JOB_SORT_UNSPECIFIED'
  | 0
  | 'JOB_SORT_FINISHED'
  | 1
  | 'JOB_SORT_DUE'
  | 2
  | 'JOB_SORT_PRIORITY'
  | 3

export type JobSort__Output = typeof JobSort[keyof typeof JobSort]
