export interface NumberedMessage {
  readonly sender: number;
  readonly number: number;
}

/** The step in which an attempt handles one batch of a unique key's messages. */
interface Batch {
  readonly workerId: string;
  readonly uniqueKey: string;
  readonly jobId: string;
  readonly attempt: number;
  readonly stepKey: string;
  readonly messages: readonly NumberedMessage[];
}

/** What `programs/consumer-worker.ts` records. */
export type ConsumerLine =
  | (Batch & { readonly event: 'started' | 'ended' })
  | { readonly event: 'killed'; readonly workerId: string };

/**
 * Returns the messages that the jobs of a unique key have handled, in order. An interrupted step runs again, which
 * doesn't count if it has the same step key and the same messages, and if no other batch came between.
 */
export function handledMessages(lines: readonly ConsumerLine[], uniqueKey: string): NumberedMessage[] {
  const handled: NumberedMessage[] = [];
  let previous: string | undefined;
  for (const line of lines) {
    if (line.event !== 'started' || line.uniqueKey !== uniqueKey) continue;
    const identity = JSON.stringify([line.jobId, line.stepKey, line.messages]);
    if (identity !== previous) handled.push(...line.messages);
    previous = identity;
  }
  return handled;
}

/** Describes each moment at which a unique key had two holders. */
export function doubleHolders(lines: readonly ConsumerLine[]): string[] {
  const violations: string[] = [];
  const killedWorkers = new Set<string>();
  const supersededJobs = new Set<string>();
  const latest = new Map<string, Extract<ConsumerLine, Batch>>();
  for (const line of lines) {
    if (line.event === 'killed') {
      killedWorkers.add(line.workerId);
      continue;
    }
    const { uniqueKey, jobId, attempt } = line;
    const previous = latest.get(uniqueKey);
    latest.set(uniqueKey, line);
    if (previous === undefined) continue;

    const report = (what: string) => violations.push(`${uniqueKey}: attempt ${attempt} of ${jobId} ${what}`);
    const isHeld = previous.event === 'started' && !killedWorkers.has(previous.workerId);
    if (line.event === 'started' && isHeld) report(`started beside attempt ${previous.attempt} of ${previous.jobId}`);
    if (supersededJobs.has(jobId)) report('ran after another job had taken the key');
    if (previous.jobId !== jobId) supersededJobs.add(previous.jobId);
    else if (attempt < previous.attempt) report('ran after a later attempt');
  }
  return violations;
}
