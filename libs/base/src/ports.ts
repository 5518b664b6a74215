/** Two clocks: a monotonic clock for durations, and the wall clock for timestamps. */
export interface Clock {
  /** Milliseconds since an arbitrary point. Never decreases. Comparable only between processes of one host. */
  monotonicMs(): number;
  /** Unix time in milliseconds; may jump. */
  wallMs(): number;
}

/** Stops a timer; calling it twice, or after the timer fired, is fine. */
export type CancelTimer = () => void;

/** An interface for timers, so that tests can replace real time with a virtual clock. */
export interface Timers {
  after(delayMs: number, callback: () => void): CancelTimer;
  every(intervalMs: number, callback: () => void): CancelTimer;
}

/** A source of randomness. Replicated code must never use it. */
export interface Random {
  /** An integer in [0, 2^32). */
  nextUint32(): number;
}

/** The fields of a log line, as JSON values. `level`, `time` and `message` are reserved. */
export type LogFields = Readonly<Record<string, unknown>> & {
  readonly [taken in 'level' | 'time' | 'message']?: never;
};

/** A structured logger. Messages are constant strings; variable data goes into the fields. */
export interface Logger {
  debug(fields: LogFields, message: string): void;
  info(fields: LogFields, message: string): void;
  warn(fields: LogFields, message: string): void;
  error(fields: LogFields, message: string): void;
  child(fields: LogFields): Logger;
}

export type MetricLabels = Readonly<Record<string, string>>;

export interface Counter {
  add(amount?: number, labels?: MetricLabels): void;
}

export interface Gauge {
  set(value: number, labels?: MetricLabels): void;
}

export interface Histogram {
  observe(value: number, labels?: MetricLabels): void;
}

/** Metric names are `synod_<component>_<what>_<unit>`. Asking twice for one name gives the same metric. */
export interface Metrics {
  counter(name: string, help: string, labelNames?: readonly string[]): Counter;
  gauge(name: string, help: string, labelNames?: readonly string[]): Gauge;
  histogram(name: string, help: string, buckets: readonly number[], labelNames?: readonly string[]): Histogram;
}

/**
 * Computes the times at which a schedule is due. An adapter derives them from a cron expression or an interval.
 * Calendar and time zone arithmetic stays out of the replicated state machine, which sees only the results.
 */
export interface NominalTimes {
  /** The first due time strictly after `afterMs`, or undefined if there are no more. Both are Unix milliseconds. */
  next(afterMs: number): number | undefined;
}
