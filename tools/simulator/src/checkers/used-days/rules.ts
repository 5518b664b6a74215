export const RULES = {
  missed:
    'a run that succeeded and is not shown as outdated used the current, successful runs of all that it waited for',
  falseAlarm: 'a run is shown as outdated only if a day that it waited for has changed, directly or not',
  listed: 'a schedule lists exactly the outdated runs that stand for its times',
  counts: 'a day counts only when all of its times have succeeded, and none of its runs is unfinished',
  overlooked: 'a day counts once all of its times have succeeded',
  waitEnds: 'a wait ends only if all of its days have succeeded, are before the first, or it was signalled',
  repair: 'a run of a repair gets past its wait for a day that was running only if that day has run since',
  gate: 'no step is created behind a day that is unfinished or has failed',
} as const;

/** The situations without which the rules would prove little. */
export const USED_DAYS_MUST_REACH = {
  'usedDay severalTimes': 'a run succeeded that had used a day with several times',
  'usedDay range': 'a run succeeded that had used a range of days',
  'outdated runsAgain': 'a run was outdated because a day that it had used was running again',
  'outdated ranAgain': 'a run was outdated because a day that it had used had succeeded again',
  'outdated failed': 'a run was outdated because a day that it had used had failed since',
  'outdated arrived': 'a run was outdated because a day had arrived that it had gone on without',
  'outdated outdated': 'a run was outdated only because a run that it had used was',
  runCurrentAfterRepair: 'a run that was not outdated replaced an outdated run',
  dayLackedSomeTimes: 'a day had no unfinished run, and only some of its times had succeeded',
  stepHeldBack: 'a day that ran again or had failed held back a step behind a finished wait',
  stepCreatedAfterRerun: 'a step was created behind a wait whose day had run again since the wait ended',
} as const;

/** Further situations, for which only the fuzzer does enough. */
export const USED_DAYS_RARE_SITUATIONS = {
  runCurrentAgain: 'an outdated run was current again, because a rerun was cancelled before any work began',
  runKeptOlderStep: 'a retried run succeeded with a step that had read a day before its rerun',
  runSucceededWithMark: 'a run with waits succeeded after a step was marked as succeeded',
  usedDayForgotten: 'a schedule was deleted whose day a successful run had used',
} as const;

export type CountSituation = (name: keyof typeof USED_DAYS_MUST_REACH | keyof typeof USED_DAYS_RARE_SITUATIONS) => void;
