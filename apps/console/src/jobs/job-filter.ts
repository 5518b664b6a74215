/** As it stands in the address, under the names of `GET /v1/jobs`. Times are in ISO 8601. */
export type JobFilter = ReturnType<typeof filterOf>;

export function filterOf(parameters: URLSearchParams) {
  const one = (name: string) => parameters.get(name) ?? '';
  return {
    states: parameters.getAll('states'),
    labels: parameters.getAll('labels'),
    text: one('text'),
    queue: one('queue'),
    schedule: one('schedule'),
    worker: one('worker'),
    since: isoOf(one('since')),
    until: isoOf(one('until')),
  };
}

/** Read in one place, so that a list and an action on it mean the same time. What is no time stays, for the coordinator to refuse. */
export function isoOf(text: string): string {
  const date = new Date(/^\d+$/.test(text) ? Number(text) * (text.length <= 10 ? 1_000 : 1) : text);
  return Number.isNaN(date.getTime()) ? text : date.toISOString();
}

/** As bulk requests have it in their bodies. */
export function filterBody({ labels, since, until, ...others }: JobFilter): object {
  const timeMs = (text: string) => (text === '' ? undefined : String(Date.parse(text)));
  const pairs = labels.map((label) => label.split('=')).map(([key = '', ...value]) => [key, value.join('=')] as const);
  return { ...others, labels: Object.fromEntries(pairs), sinceMs: timeMs(since), untilMs: timeMs(until) };
}
