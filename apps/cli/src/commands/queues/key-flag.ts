import { InvalidValue } from '@synod/job-file';
import { Option } from 'commander';
import { flagParser } from '../../flags/flags.js';

export interface KeyFlags {
  readonly key?: string;
}

/** Creates the flag `--key`. An empty key, as from an unset shell variable, must not stand for all keys. */
export function keyOption(description: string): Option {
  return new Option('--key <key>', description).argParser(
    flagParser('--key', (text) => {
      if (text === '') throw new InvalidValue('a limit key');
      return text;
    }),
  );
}
