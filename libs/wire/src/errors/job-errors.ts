import type { ErrorDeclarations } from './declaration.js';

/** Errors about jobs, workflows, signals, messages and output. */
export const JOB_ERRORS = {
  JOB_UNKNOWN: {
    status: 'NOT_FOUND',
    retry: 'no',
    meaning:
      'There is no job with this id. It never existed, or its record is [no longer kept](../operating/retention.md).',
    action: 'Check the id. The items of a step exist only once that step has started.',
  },
  JOB_STATE_UNFIT: {
    status: 'FAILED_PRECONDITION',
    retry: 'later',
    meaning:
      "The job's state or kind doesn't allow this. For example, a running job can't be deleted, and a finished one can't be changed.",
    action:
      "Do what the message says, which often is to wait for the job or to cancel it. Waiting doesn't help if the job has finished.",
  },
  JOB_RETIRED: {
    status: 'FAILED_PRECONDITION',
    retry: 'no',
    meaning: "The job has finished, so it can't be changed.",
    action: 'Retry the job, or submit it again.',
  },
  JOB_RECORD_LOST: {
    status: 'DATA_LOSS',
    retry: 'no',
    meaning: 'The job has finished, but its record could not be stored.',
    action: '`synod cluster status` shows what is wrong with the storage.',
  },
  PAYLOAD_UNCHANGEABLE: {
    status: 'FAILED_PRECONDITION',
    retry: 'later',
    meaning:
      "The job's payload can't be replaced. For example, the job is running, is a child job, or has recorded durable steps.",
    action: 'Do what the message says. Waiting helps only if the job is running or being cancelled.',
  },
  FENCING_TOKEN_INVALID: {
    status: 'INVALID_ARGUMENT',
    retry: 'no',
    meaning: 'The value given as a fencing token is not one.',
    action: "Pass the attempt's token unchanged.",
  },
  RECALL_UNANSWERED: {
    status: 'UNAVAILABLE',
    retry: 'yes',
    meaning: 'A worker has prefetched the job, and has not said whether it has started. Nothing was changed.',
    action: 'Try again. If it lasts, see `synod job explain`.',
  },
  BULK_INCOMPLETE: {
    status: 'UNAVAILABLE',
    retry: 'yes',
    meaning:
      'A bulk action has changed only some of its jobs, because a worker has not said whether a prefetched job has started.',
    action: 'Repeat the action for the rest.',
  },
  SEARCH_TIMED_OUT: {
    status: 'FAILED_PRECONDITION',
    retry: 'no',
    meaning: 'A bulk action had too many jobs to search before its deadline. No job was changed.',
    action: 'Narrow the filter by queue or time, or allow more time.',
  },
  SUBMISSION_INTERRUPTED: {
    status: 'UNAVAILABLE',
    retry: 'yes',
    meaning: 'A large submission was interrupted, and none of its jobs was accepted.',
    action: 'Send it again.',
  },
  UNIQUE_KEY_TAKEN: {
    status: 'FAILED_PRECONDITION',
    retry: 'later',
    meaning:
      'Another job in the queue has or reserves the same [unique key](../using/unique-jobs.md) or alias, or two jobs of the submission conflict over one key.',
    action:
      'Use another key. Or wait until the other job has finished and its reservation has expired, or cancel and delete that job.',
  },
  HANDLER_CONFLICT: {
    status: 'FAILED_PRECONDITION',
    retry: 'no',
    meaning:
      'A job would be merged into a job of another handler, because both have the same [unique key](../using/unique-jobs.md) or alias. Nothing was submitted.',
    action: "Give each handler its own keys, for example by starting them with the handler's name.",
  },
  KEY_NOT_RELEASABLE: {
    status: 'FAILED_PRECONDITION',
    retry: 'no',
    meaning:
      "The job can't give up its unique key. It has reserved the key, is a consumer, a workflow or an array, or has durable steps or messages.",
    action: 'Cancel and delete the job instead.',
  },
  UNIQUE_KEYS_FULL: {
    status: 'RESOURCE_EXHAUSTED',
    retry: 'later',
    meaning: 'The cluster has no room to reserve another unique key.',
    action:
      'Wait until some reservations have expired, or delete finished jobs that have `uniqueForMs`. A shorter `uniqueForMs` needs less room.',
  },
  IDEMPOTENCY_KEYS_FULL: {
    status: 'RESOURCE_EXHAUSTED',
    retry: 'later',
    meaning: 'The cluster has no room for another idempotency key, and forgets none early. The request had no effect.',
    action:
      'Wait until some keys have expired, or make room with `synod cluster backlog --budget SIZE`. Keys with a shorter lifetime need less room.',
  },
  TOO_MANY_DELETIONS: {
    status: 'RESOURCE_EXHAUSTED',
    retry: 'yes',
    meaning: 'Too many deleted jobs have yet to be removed from some coordinator or from the task store.',
    action: 'Wait. If `synod cluster status` shows that one of those is down, start or remove it.',
  },
  NOT_A_WORKFLOW: {
    status: 'FAILED_PRECONDITION',
    retry: 'no',
    meaning: 'A timeline or the needs of a step were requested for a job that is not a workflow.',
    action: 'Name a workflow, or get the job itself to see when it ran.',
  },
  NOT_AN_ARRAY: {
    status: 'FAILED_PRECONDITION',
    retry: 'no',
    meaning: 'The tasks of a job were requested, and it has none.',
    action: 'Name an array, or a workflow step with items.',
  },
  NOT_A_WAIT_STEP: {
    status: 'FAILED_PRECONDITION',
    retry: 'no',
    meaning: 'The job or step takes no signal, or none with this name.',
    action: 'Name a wait step, or a signal of a durable handler. If the job waits for a message, use `synod job send`.',
  },
  SIGNAL_CONFLICT: {
    status: 'FAILED_PRECONDITION',
    retry: 'no',
    meaning: "The wait already has another signal, and a signal can't be changed.",
    action: 'The message shows the earlier signal, and how to have the job ask again.',
  },
  SIGNAL_TOO_LATE: {
    status: 'FAILED_PRECONDITION',
    retry: 'no',
    meaning: 'The wait has ended, is no longer needed, or was restarted meanwhile.',
    action: 'Look at the job again. If it waits in a new round, give the signal again, with a new idempotency key.',
  },
  SIGNAL_TOO_LARGE: {
    status: 'FAILED_PRECONDITION',
    retry: 'no',
    meaning: "The job has no room for this signal's data.",
    action: 'Keep large data in a store, and pass its address.',
  },
  TOO_MANY_SIGNALS: {
    status: 'FAILED_PRECONDITION',
    retry: 'later',
    meaning: "The job has no room to keep another signal that it doesn't wait for yet.",
    action: 'Give the signal when the job waits for it.',
  },
  MAILBOX_FULL: {
    status: 'RESOURCE_EXHAUSTED',
    retry: 'later',
    meaning: 'The job has as many unread [messages](../using/messages.md), or bytes of them, as it can hold.',
    action: 'Send the message again when the job has received some. `synod job explain` shows what holds the job.',
  },
  MESSAGE_UNDELIVERABLE: {
    status: 'FAILED_PRECONDITION',
    retry: 'later',
    meaning:
      "The job can't take this message. For example, it has finished, runs no handler, or is a child job that still waits for its turn.",
    action: 'Do what the message says. Waiting helps only for a child job whose turn has not come.',
  },
  NO_WORKERS: {
    status: 'FAILED_PRECONDITION',
    retry: 'later',
    meaning:
      'A simulation of placement with added workers needs an online worker as their template, and there is none.',
    action: 'Start a worker first.',
  },
  WORKER_UNKNOWN: {
    status: 'NOT_FOUND',
    retry: 'no',
    meaning: 'There is no worker with this id.',
    action: '`synod worker list` shows the workers.',
  },
  WORKER_UNREACHABLE: {
    status: 'UNAVAILABLE',
    retry: 'yes',
    meaning: "The worker that has the job's output is not connected.",
    action: 'Try again when that worker is back.',
  },
  WORKER_SILENT: {
    status: 'UNAVAILABLE',
    retry: 'yes',
    meaning: "The worker did not send the job's output in time.",
    action: 'Try again.',
  },
  WORKER_GONE: {
    status: 'UNAVAILABLE',
    retry: 'yes',
    meaning: "The worker left while it was sending the job's output.",
    action: 'Try again.',
  },
  LOG_INCOMPLETE: {
    status: 'UNAVAILABLE',
    otherStatuses: {
      FAILED_PRECONDITION: 'a `lossless` or plain-text read finds that a part of the output is gone for good',
    },
    retry: 'yes',
    meaning: "The end of the job's output is unavailable, because its worker doesn't answer.",
    action: 'Try again. If a part is gone, read with `lossless=false` to get the rest.',
  },
  TOO_MANY_LOG_READERS: {
    status: 'RESOURCE_EXHAUSTED',
    retry: 'yes',
    meaning: 'This coordinator serves as many readers of output as it can.',
    action: 'Ask another one, or wait.',
  },
} as const satisfies ErrorDeclarations;
