export const TOPICS = ['jobs', 'schedules', 'queues', 'workers'] as const;
/**
 * The kind of data that an event affects. A page uses an event only as a cue to refetch that kind of data. The special
 * topic `flood` means that the coordinator omitted some events, so anything may have changed.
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
 * Returns a function that takes the next chunk of a server-sent event stream, and returns the topics of the events in
 * it. A chunk may end in the middle of an event. The function searches the text for patterns instead of parsing each
 * event.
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
