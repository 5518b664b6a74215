import type { ExecTaskSpec } from '@synod/client';

const SHEBANG = /^\s*#!/;
/** This `#!` line changes nothing about how the text is run. */
const PLAIN_SH = /^#! ?\/bin\/sh\n/;

/**
 * Returns the task for the text of an `exec` or `--on-failure`. `sh -c` runs the text, unless a `#!` line asks for
 * something else. Only then does the job need a cluster and an agent that support scripts.
 */
export function shellTask(text: string): ExecTaskSpec {
  if (SHEBANG.test(text) && !PLAIN_SH.test(text)) return { command: '', script: text };
  return { command: 'sh', args: ['-c', text] };
}
