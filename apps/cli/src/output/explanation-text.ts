import type { Explanation } from '@synod/client';
import { localTime } from './times.js';

/** Formats as one line a job's state, its position in the queue, and why it hasn't started. */
export function statusText({ state, jobsBefore, summary }: Explanation): string {
  const place = (jobsBefore ?? 0) === 0 ? '' : `, ${jobsBefore} before it in its queue`;
  return `${state}${place}: ${summary}`;
}

/** Formats the output of `job explain`: a status line, then each reason why the job hasn't started, with its remedy. */
export function explanationText(explanation: Explanation): string {
  const { hindrances } = explanation;
  const lines = hindrances.map(({ code, message, remedy, untilMs, childJob }) => {
    // If there is only one reason, the status line already shows its message, so don't repeat it.
    const what = hindrances.length === 1 ? [] : [childJob === undefined ? message : `${childJob}: ${message}`];
    if (untilMs !== undefined)
      what.push(`${code.startsWith('scheduleRun') ? 'times out' : 'until'} ${localTime(untilMs)}`);
    return what.length === 0 ? `  -> ${remedy}\n` : `  ${what.join(', ')}\n    -> ${remedy}\n`;
  });
  return `${statusText(explanation)}\n${lines.join('')}${rejectionsText(explanation)}${choiceText(explanation)}`;
}

function rejectionsText({ workers }: Explanation): string {
  if (workers === undefined || workers.rejections.length === 0) return '';
  const lines = workers.rejections.map(
    ({ need, workers: count, workerIds }) =>
      `  ${need} rejects ${count}: ${workerIds.join(', ')}${count > workerIds.length ? ', …' : ''}\n`,
  );
  return `${workers.fitting} of ${workers.online} online workers fit\n${lines.join('')}`;
}

function choiceText({ choice }: Explanation): string {
  if (choice === undefined) return '';
  const lines = choice.scores.map(
    ({ workerId, loadPercent }, at) => `  ${workerId}: ${loadPercent}%${at === 0 ? ' (chosen)' : ''}\n`,
  );
  return `${choice.policy} chose among ${choice.candidates} with room; scores, as load with the job:\n${lines.join('')}`;
}
