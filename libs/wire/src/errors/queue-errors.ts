import type { ErrorDeclarations } from './declaration.js';

/** Errors about queues, named limits, limit keys and the backlog. */
export const QUEUE_ERRORS = {
  QUEUE_UNKNOWN: {
    status: 'NOT_FOUND',
    retry: 'no',
    meaning: 'The queue has no jobs and no settings.',
    action: 'Check its name with `synod queue list`.',
  },
  QUEUE_CAP_REACHED: {
    status: 'RESOURCE_EXHAUSTED',
    retry: 'later',
    meaning: 'The jobs would take the queue over its `maxUnfinished`. None was accepted.',
    action: 'Try again after the time that the error names, or raise the cap with `synod queue set`.',
  },
  QUEUE_CAP_TOO_SMALL: {
    status: 'FAILED_PRECONDITION',
    retry: 'no',
    meaning: "The submission alone has more jobs than the queue's `maxUnfinished`. None was accepted.",
    action: 'Submit fewer at a time, or raise the cap with `synod queue set`.',
  },
  TOO_MANY_JOBS: {
    status: 'RESOURCE_EXHAUSTED',
    retry: 'yes',
    meaning:
      "The cluster has no room for more unfinished jobs, by their number, its budget or a coordinator's memory. A webhook also answers this if its schedule or queue has too many, and a trigger if too many runs of its schedule wait.",
    action: 'Wait until jobs have finished, or cancel some. The message names the limit.',
  },
  BACKLOG_BUDGET_TOO_SMALL: {
    status: 'FAILED_PRECONDITION',
    retry: 'no',
    meaning: 'These jobs alone need more than the budget or the memory for all unfinished jobs.',
    action:
      'Submit fewer or smaller jobs. Or raise the budget with `synod cluster backlog`, or the memory, whichever the message names.',
  },
  TOO_MANY_QUEUES: {
    status: 'RESOURCE_EXHAUSTED',
    retry: 'no',
    meaning: 'The cluster keeps the settings of as many queues as it can.',
    action: 'Reset a queue that is no longer needed.',
  },
  LIMIT_UNKNOWN: {
    status: 'NOT_FOUND',
    retry: 'no',
    meaning: 'There is no named limit with this name.',
    action: 'Check its name with `synod limit list`, or create it with `synod limit set`.',
  },
  LIMIT_PAUSED: {
    status: 'FAILED_PRECONDITION',
    retry: 'no',
    meaning: "A named limit can't be pruned while it is paused, because its jobs would start.",
    action: 'Resume it first, or delete it with `synod limit delete`.',
  },
  TOO_MANY_LIMITS: {
    status: 'RESOURCE_EXHAUSTED',
    retry: 'no',
    meaning: 'The cluster has as many named limits as it can keep.',
    action: 'Delete a limit that is no longer needed.',
  },
  QUEUE_IN_TOO_MANY_LIMITS: {
    status: 'FAILED_PRECONDITION',
    retry: 'no',
    meaning: 'One of the queues is already in as many named limits as a queue can be.',
    action: 'Take it out of another limit first.',
  },
  KEYS_NOT_TRACKED: {
    status: 'FAILED_PRECONDITION',
    retry: 'no',
    meaning:
      'A limit key can have its own limits or a pause only in a named limit, or in a queue with `maxRunningPerKey`.',
    action: 'First run `synod queue set QUEUE --max-running-per-key N`.',
  },
  KEYS_HAVE_SETTINGS: {
    status: 'FAILED_PRECONDITION',
    retry: 'no',
    meaning:
      "Some keys have their own limits or a pause, so their queue must keep `maxRunningPerKey`, or their named limit can't be deleted.",
    action:
      'List them with `synod queue keys` or `synod limit keys`, and reset each with `reset --key KEY`. `synod limit delete --force` deletes them with their limit.',
  },
  TOO_MANY_KEY_SETTINGS: {
    status: 'RESOURCE_EXHAUSTED',
    retry: 'no',
    meaning:
      'The queue, the named limit or the cluster has as many keys with their own limits or a pause as it can keep.',
    action: 'Reset keys that no longer need them, with `synod queue reset` or `synod limit reset`, and `--key KEY`.',
  },
} as const satisfies ErrorDeclarations;
