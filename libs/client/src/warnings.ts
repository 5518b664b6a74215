/** The most causes that a process remembers. Beyond that, the oldest is forgotten, and may be reported again. */
const MAX_REMEMBERED_CAUSES = 1_000;

const reported = new Set<string>();

/**
 * Emits a process warning of type `SynodWarning`, once for each cause. `code` names the kind of cause, such as
 * `SYNOD_VALUE_CHANGED`, and `key` distinguishes causes of one kind. `message` names the field and the remedy.
 */
export function warnOnce(code: string, key: string, message: string): void {
  const cause = `${code} ${key}`;
  if (reported.has(cause)) return;
  reported.add(cause);
  if (reported.size > MAX_REMEMBERED_CAUSES) reported.delete(reported.values().next().value as string);
  process.emitWarning(message, { type: 'SynodWarning', code });
}
