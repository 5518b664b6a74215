import { option } from '@synod/config';

const MIB = 2 ** 20;
const DAY_MS = 86_400_000;
const DEFAULT_MIB = 2_048;
const DEFAULT_DAYS = 7;

/** Neither option has a `default`, because a value that the operator has given means more than the default does. */
export const ARCHIVE_OPTIONS = {
  keepLogsMib: option.integer({
    summary:
      'Disk space for copies of job output, which outlive their workers. By default, the output of handlers, scheduled runs, failed attempts and long attempts ' +
      'is copied. If this option is set, all output is. 0 keeps no copies',
    unit: 'MiB',
    min: 0,
    max: 100_000_000,
    defaultText: String(DEFAULT_MIB),
  }),
  keepLogsFor: option.durationMs({
    summary:
      'How long copies of job output are kept. The kept runs of schedules, and jobs whose queue keeps them longer, outlast the default, ' +
      'but not a value that is set',
    minMs: 60_000,
    maxMs: 3_650 * DAY_MS,
    defaultText: `${DEFAULT_DAYS}d`,
  }),
};

export interface ArchiveSettings {
  /** The size limit for all logs together. */
  readonly maxBytes: number;
  /** The most logs. Each one takes about 600 bytes of the heap. */
  readonly maxLogs: number;
  readonly keptForMs: number;
  /** True if the operator has set the age limit. It then applies to every log. */
  readonly isAgeExplicit: boolean;
  /** True if the output of every attempt is copied. */
  readonly copiesAll: boolean;
}

/** Returns the settings of the log archive, or undefined if it is off. */
export function archiveSettings(options: {
  readonly keepLogsMib?: number | undefined;
  readonly keepLogsFor?: number | undefined;
}): ArchiveSettings | undefined {
  const { keepLogsMib, keepLogsFor } = options;
  if (keepLogsMib === 0) return undefined;
  return {
    maxBytes: (keepLogsMib ?? DEFAULT_MIB) * MIB,
    maxLogs: 100_000,
    keptForMs: keepLogsFor ?? DEFAULT_DAYS * DAY_MS,
    isAgeExplicit: keepLogsFor !== undefined,
    copiesAll: keepLogsMib !== undefined,
  };
}
