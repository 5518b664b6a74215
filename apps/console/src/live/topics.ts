export const TOPICS = ['jobs', 'schedules', 'queues', 'workers'] as const;
/** What an event is about; `flood`: more happens than is told. Pages take no more from events than this, and ask for the state itself. */
export type Topic = (typeof TOPICS)[number] | 'flood';

const SIGNS: Readonly<Record<Topic, RegExp>> = {
  flood: /^event: changesOmitted/m,
  jobs: /^event: (?!worker|queue|schedule)/m,
  schedules: /^event: (?:schedule|changesOmitted)|"scheduleId":"[^"]/m,
  queues: /^event: (?:queue|changesOmitted)/m,
  workers: /^event: (?:worker|changesOmitted)/m,
};

/** Reads server-sent events in chunks that may end anywhere, and tells the topics of each. No event is parsed. */
export function topicReader(): (chunk: string) => Topic[] {
  let rest = '';
  return (chunk) => {
    const text = rest + chunk;
    const lines = text.slice(0, text.lastIndexOf('\n') + 1);
    rest = text.slice(lines.length);
    return [...TOPICS, 'flood' as const].filter((topic) => SIGNS[topic].test(lines));
  };
}
