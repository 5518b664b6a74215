import type { Explanation } from '@synod/client';
import { localTime } from './times.js';

/** Formats a job's state, queue position and pending reason as one line. */
export function statusText({ state, jobsBefore, summary }: Explanation): string {
  const place = (jobsBefore ?? 0) === 0 ? '' : `, ${jobsBefore} before it in its queue`;
  return `${state}${place}: ${summary}`;
}

/** Formats the output of `job explain`: the status line, then each pending reason with its remedy. */
export function explanationText(explanation: Explanation): string {
  const { hindrances } = explanation;
  const lines = hindrances.map(({ message, remedy, untilMs }) => {
    // A single pending reason is already in the status line, so don't repeat its message.
    const what = hindrances.length === 1 ? [] : [message];
    if (untilMs !== undefined) what.push(`until ${localTime(untilMs)}`);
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
