import type { ErrorDeclarations } from './declaration.js';

/** Errors that say that a coordinator or the cluster can't serve at the moment. */
export const AVAILABILITY_ERRORS = {
  NO_LEADER: {
    status: 'UNAVAILABLE',
    retry: 'yes',
    meaning: 'No coordinator leads at the moment, as during an election or without a majority.',
    action: 'Try again. If it lasts, `synod cluster status` shows why.',
  },
  NOT_LEADER: {
    status: 'FAILED_PRECONDITION',
    retry: 'no',
    meaning: "A request that only the leader can serve has reached a coordinator that doesn't lead.",
    action: 'Ask the leader. The metadata has its `leaderId` if that is known.',
  },
  OVERLOADED: {
    status: 'RESOURCE_EXHAUSTED',
    retry: 'yes',
    meaning: 'The cluster has more requests than it can take now, or too many sign-ins wait for one provider.',
    action: 'Wait for the time that the error names.',
  },
  SHUTTING_DOWN: {
    status: 'UNAVAILABLE',
    retry: 'yes',
    meaning: 'This coordinator is stopping.',
    action: 'Ask another one.',
  },
  CATCHING_UP: {
    status: 'UNAVAILABLE',
    retry: 'yes',
    meaning: 'This coordinator is still joining its cluster.',
    action: 'Ask another one.',
  },
  GROUP_NOT_FOUNDED: {
    status: 'UNAVAILABLE',
    retry: 'yes',
    meaning: 'The cluster is still being founded.',
    action: 'Start all of its coordinators, and try again.',
  },
  DISK_FULL: {
    status: 'UNAVAILABLE',
    retry: 'yes',
    meaning: "This coordinator's disk is full.",
    action: 'Ask another one, and free some space on that disk.',
  },
  CHECKPOINT_FAILING: {
    status: 'UNAVAILABLE',
    retry: 'yes',
    meaning: "This coordinator can't write checkpoints, and refuses large requests until it can.",
    action: 'Ask another one. `synod cluster status` shows the cause.',
  },
  HISTORY_INCOMPLETE: {
    status: 'UNAVAILABLE',
    otherStatuses: { FAILED_PRECONDITION: 'another coordinator asks this one for those records' },
    retry: 'yes',
    meaning:
      'This coordinator is still fetching records of finished jobs. Or you want to remove a coordinator, and none of the others has all those records yet.',
    action: 'Ask another coordinator, or wait.',
  },
  UNREACHABLE: {
    status: 'UNAVAILABLE',
    retry: 'yes',
    meaning:
      "The server could not be reached, or the connection broke. The caller raises this itself. Over HTTP, a coordinator also answers it if it can't reach another one.",
    action: 'Try another address. If it lasts, check the addresses, the network and TLS.',
  },
  PEER_UNREACHABLE: {
    status: 'UNAVAILABLE',
    retry: 'yes',
    meaning: 'This coordinator had to ask another server, which gave no answer.',
    action: 'Try again. If it lasts, check the network between the coordinators.',
  },
  COORDINATOR_UNKNOWN: {
    status: 'UNAVAILABLE',
    retry: 'yes',
    meaning: "A job's output is to be read through a coordinator that is no longer a member.",
    action: "Try again when the job's worker has connected to another coordinator.",
  },
  TASK_STORE_UNAVAILABLE: {
    status: 'FAILED_PRECONDITION',
    retry: 'later',
    meaning:
      "The job, its output, or jobs that a bulk action matches may be in the task store, which can't be read now.",
    action:
      'Wait until `synod cluster status` shows that the store is back. A bulk action on recent jobs can name them by their ids.',
  },
} as const satisfies ErrorDeclarations;
