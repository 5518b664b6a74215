/**
 * Maps API field names to the names that users see in flags and job files, where the two differ. A field that maps to
 * an empty string is left out of the displayed path.
 */
const NAMES: Readonly<Record<string, string>> = {
  spec: '',
  settings: '',
  limits: '',
  timing: '',
  interval: '',
  expression: '',
  start_to_close_timeout: 'timeout',
  schedule_to_start_timeout: 'start_within',
  memory_max_bytes: 'memory',
  cpu_max_percent: 'cpus',
  pids_max: 'pids',
  load_factor_percent: 'load_factor',
  start_at: 'from',
  end_at: 'until',
  catch_up_window: 'window',
  job_id: 'id',
  schedule_id: 'id',
  worker_id: 'id',
  fencing_token: 'token',
  handlers: 'handler',
};

/** Converts an API field path to the name that users know: `spec.timing.cron.time_zone` becomes `cron.timeZone`. */
export function plainName(field: string): string {
  const names = field.split('.').map((name) => {
    const snake = name.replaceAll(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`).replace(/_ms$/, '');
    return (NAMES[snake] ?? snake).replaceAll(/_([a-z])/g, (_, letter: string) => letter.toUpperCase());
  });
  return names.filter((name) => name !== '').join('.');
}
