import { appendNote, joinMessages } from '../../shared/output/append-note.js';
import type { AttemptEnding } from '../../shared/protocol/guard-protocol.js';

/**
 * Adds the note about a process that was killed for lack of memory to an attempt's message and to its stderr. The
 * attempt fails even if its command exited with 0, as `dump | gzip` does after `dump` was killed.
 */
export async function withMemoryKill(ending: AttemptEnding, note: string, root: string): Promise<AttemptEnding> {
  // If stderr can't be written, the message still has the note.
  await appendNote(root, `synod: ${note}\n`, ending.finishedAtMs).catch(() => undefined);
  const message = joinMessages(ending.message, note);
  if (ending.outcome !== 'succeeded') return { ...ending, message };
  const { result: _incomplete, ...rest } = ending;
  return { ...rest, outcome: 'failed', exitCode: null, message };
}
