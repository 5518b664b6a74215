/** The CSS classes that set a status colour, most urgent first. */
export const TONES = ['bad', 'warn', 'stale', 'busy', 'good', 'idle'] as const;
export type Tone = (typeof TONES)[number];

const WORDS: Readonly<Record<Tone, readonly string[]>> = {
  bad: ['failed', 'expired', 'timedOut', 'lost', 'late', 'missed', 'unreachable', 'workerLost', 'unsent', 'unfinished'],
  warn: [
    'approval',
    'awaitsApproval',
    'succeededWithFailures',
    'failedAsExpected',
    'allowedFailure',
    'interrupted',
    'missing',
    'kept',
    'paused',
    'skipped',
    'cordoned',
    'draining',
    'full',
    'candidate',
    'cancelling',
    'cleaningUp',
    'stopping',
    'awaitsRetry',
    'awaitsStore',
    'leaves',
    'backlog',
    'stuck',
    'heldUp',
    'unread',
    'cluster',
  ],
  stale: ['outdated'],
  busy: ['assigned', 'starting', 'running', 'leader', 'joins'],
  good: ['succeeded', 'markedSucceeded', 'online', 'active', 'free'],
  idle: [],
};

/** The colour tone for any state name in the API, such as that of a job, worker or coordinator. */
export function toneOf(word = ''): Tone {
  return TONES.find((tone) => WORDS[tone].includes(word)) ?? 'idle';
}
