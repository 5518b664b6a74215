// These limits decide what a command does, so changing one needs a new feature level.

/** The most jobs that one job's handler may call, in all of its calls together. */
export const MAX_CALLED_JOBS = 1_000;
/** How many levels of called jobs there may be below a submitted job. */
export const MAX_CALL_DEPTH = 8;
/** The most that the jobs of one call may be charged together. */
export const MAX_CALL_BYTES = 4 * 2 ** 20;

/** The room that a journal reserves for a called job's result or error, until the job has succeeded. */
export const CALLED_JOB_RESERVE_BYTES = 128;
/** The room that a journal reserves for the error of a call, until the call has succeeded. */
export const CALL_RESERVE_BYTES = 512;
