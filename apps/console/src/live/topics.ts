export const TOPICS = ['jobs', 'schedules', 'queues', 'workers'] as const;
/**
 * The kind of data that an event affects. `flood` means that the coordinator omitted events. Pages use only the topic
 * of an event, and then fetch the current state.
 */
export type Topic = (typeof TOPICS)[number] | 'flood';

const SIGNS: Readonly<Record<Topic, RegExp>> = {
  flood: /^event: changesOmitted/m,
  jobs: /^event: (?!worker|queue|schedule)/m,
  schedules: /^event: (?:schedule|changesOmitted)|"scheduleId":"[^"]/m,
  queues: /^event: (?:queue|changesOmitted)/m,
  workers: /^event: (?:worker|changesOmitted)/m,
};

/**
 * Returns a function that takes arbitrary chunks of a server-sent event stream and returns their topics. It matches
 * patterns instead of parsing events.
 */
export function topicReader(): (chunk: string) => Topic[] {
  let rest = '';
  return (chunk) => {
    const text = rest + chunk;
    const lines = text.slice(0, text.lastIndexOf('\n') + 1);
    rest = text.slice(lines.length);
    return [...TOPICS, 'flood' as const].filter((topic) => SIGNS[topic].test(lines));
  };
}
