import { UsageError } from '@synod/config';
import { placeholderInKey } from '@synod/job-file';

/**
 * Creates a parser for a flag that gives a job or a request its key. A placeholder gets here through single quotes, or
 * from a program that starts the CLI without a shell. Every call would then have the same key.
 */
export function keyWithoutPlaceholder(flag: string): (text: string) => string {
  return (text) => {
    const placeholder = placeholderInKey(text);
    if (placeholder === undefined) return text;
    throw new UsageError(
      { code: 'invalidValue', option: flag },
      `${flag} has ${placeholder}, which nothing has expanded: give the key itself, or let a shell expand it in double quotes`,
    );
  };
}
