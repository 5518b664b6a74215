/** The kinds of job that undo or replace a stopped handler. */
export const SUCCESSORS = ['cleanUp', 'alwaysStep', 'caller', 'nextOfKey', 'nextRun'] as const;
export type Successor = (typeof SUCCESSORS)[number];

/** One handler that is told to stop, and its successor. */
export interface Trial {
  readonly number: number;
  readonly successor: Successor;
  /** How long the handler goes on after its signal has aborted. */
  readonly lingersMs: number;
  readonly isStoppedByTimeout: boolean;
}

/** The payload of a trial's jobs. With the role `either`, the first job does the work, and later ones replace it. */
export interface TrialPayload {
  readonly trial: Trial;
  readonly role: 'work' | 'undo' | 'either' | 'workAndCleanUp' | 'callAndUndo';
}
