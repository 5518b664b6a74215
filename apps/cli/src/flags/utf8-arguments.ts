import { UsageError } from '@synod/config';

const REPLACEMENT_CHARACTER = '\ufffd';

/**
 * Refuses an argument or variable that wasn't UTF-8. Node, and npx before it, replace such bytes with U+FFFD before the
 * program starts, so that character is all that is left of them. The error doesn't quote the text, which may be secret.
 * @throws UsageError `notText`
 */
export function refuseReplacedBytes(text: string, name: string): void {
  if (!text.includes(REPLACEMENT_CHARACTER)) return;
  throw new UsageError(
    { code: 'notText', option: name },
    `${name} is not UTF-8, or has the replacement character U+FFFD: convert it to UTF-8, or let the job build the ` +
      `bytes, as in sh -c 'cat "$(printf "caf\\351")"'. A job file can hold U+FFFD itself`,
  );
}
