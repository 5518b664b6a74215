import type { ErrorDeclarations } from './declaration.js';

/** Errors that a client or a worker raises itself, in the same form as those of a server. */
export const CALLER_ERRORS = {
  CONNECT_TIMEOUT: {
    status: 'UNAVAILABLE',
    otherStatuses: { DEADLINE_EXCEEDED: "the call's own deadline has passed first" },
    retry: 'yes',
    meaning: 'No connection was established in time, so nothing was sent.',
    action: 'Try another address.',
  },
  STREAM_CLOSED: {
    status: 'UNAVAILABLE',
    retry: 'yes',
    meaning: 'The stream closed before a message was sent.',
    action: 'Open another stream.',
  },
  SIGNING_IN: {
    status: 'UNAVAILABLE',
    retry: 'yes',
    meaning: "The call's deadline passed while the library was still signing in, so nothing was sent.",
    action: 'Try again. If it lasts, fix the cause that the message names.',
  },
  IDENTITY_UNAVAILABLE: {
    status: 'UNAUTHENTICATED',
    retry: 'no',
    meaning: 'The library could not get the identity token with which it signs in.',
    action: 'Check the source of that token.',
  },
  VALUE_CHANGED_IN_TRANSIT: {
    status: 'UNAVAILABLE',
    retry: 'yes',
    meaning: 'The coordinator has received other data than the value that was sent.',
    action: 'Upload the value again.',
  },
  BUNDLE_PATH_UNREADABLE: {
    status: 'INVALID_ARGUMENT',
    retry: 'no',
    meaning: "A file that is to be sent with a job can't be read.",
    action: 'Check its path and its permissions.',
  },
  BUNDLE_PATH_IGNORED: {
    status: 'INVALID_ARGUMENT',
    retry: 'no',
    meaning: 'A `.gitignore` leaves out everything in a directory that is to be sent with a job.',
    action: 'Name the files themselves, or change the `.gitignore`.',
  },
  BUNDLE_HAS_CREDENTIALS: {
    status: 'INVALID_ARGUMENT',
    retry: 'no',
    meaning: 'A directory that is to be sent with a job has files that look like credentials. Nothing was uploaded.',
    action: 'Leave them out with a `.gitignore`, or name each of them in addition to the directory.',
  },
  BUNDLE_HASH_MISMATCH: {
    status: 'DATA_LOSS',
    retry: 'later',
    meaning: "The files that an agent has downloaded are damaged, or don't have the hash that the job names.",
    action: 'The agent asks the other coordinators. If none has an intact copy, submit the job again with its files.',
  },
  NO_WELCOME: {
    status: 'UNAVAILABLE',
    retry: 'yes',
    meaning: "The coordinator did not answer a worker's Hello in time.",
    action: 'The worker opens another session by itself.',
  },
  COORDINATOR_SILENT: {
    status: 'UNAVAILABLE',
    retry: 'yes',
    meaning: "The worker's coordinator answers no heartbeats, and another one does.",
    action: 'The worker moves its session by itself.',
  },
  NOT_ACKNOWLEDGED: {
    status: 'UNAVAILABLE',
    retry: 'yes',
    meaning: "The coordinator doesn't acknowledge a worker's reports or journal writes.",
    action: 'The worker opens another session by itself, and sends them again.',
  },
} as const satisfies ErrorDeclarations;
