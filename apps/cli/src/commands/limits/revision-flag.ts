import { option } from '@synod/config';
import { Option } from 'commander';
import { checked } from '../../flags/flags.js';

const revision = option.integer({ summary: '', min: 0, max: Number.MAX_SAFE_INTEGER, unit: 'as limit show has it' });

export interface RevisionFlags {
  readonly ifRevision?: number;
}

export function revisionOption(description = 'change nothing unless the limit is still at this revision'): Option {
  return new Option('--if-revision <number>', description).argParser(checked('--if-revision', revision));
}
