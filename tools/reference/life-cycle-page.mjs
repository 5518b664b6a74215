// Builds docs/internals/life-cycle.md from the tables in libs/jobs/src/life-cycle.
import { loadSource } from '../lib/load-source.mjs';

const ENTRY = `
export { FINAL_JOB_STATES } from './libs/jobs/src/model/records/jobs/job.ts';
export { READY_CHECKS } from './libs/jobs/src/life-cycle/make-ready.ts';
export { CAUSES, PHASES, READY_CAUSES } from './libs/jobs/src/life-cycle/phase-descriptions.ts';
export { TRANSITIONS, TRANSITION_ROWS } from './libs/jobs/src/life-cycle/transition-table.ts';
`;
const { CAUSES, FINAL_JOB_STATES, PHASES, READY_CAUSES, READY_CHECKS, TRANSITIONS, TRANSITION_ROWS } =
  await loadSource(ENTRY);

export function lifeCyclePage() {
  const phases = Object.entries(PHASES).map(([phase, { states, meaning }]) => [code(phase), list(states), meaning]);
  const causes = Object.entries(CAUSES).map(([cause, meaning]) => [code(cause), meaning]);
  const checks = Object.entries(READY_CHECKS).map(([cause, made]) => [
    READY_CAUSES[cause],
    ...[made.delay, made.uniqueKey, made.calledJobs, made.stoppedHandlers].map((is) => (is ? 'checked' : 'skipped')),
  ]);
  return `<!-- Written by \`npm run reference\` from libs/jobs/src/life-cycle and tools/reference/life-cycle-page.mjs. -->

# A job's life cycle

A job is always in one **phase**, and a **cause** moves it to another. Phases are derived from the stored fields, and say more than the states that users see.
Tests, the simulator and the fuzzer assert [the table](../../libs/jobs/src/life-cycle/transition-table.ts) on this page, and
[transcripts](../../libs/jobs/testdata/transcripts) show each row at work.

${diagram(TRANSITION_ROWS)}

The diagram joins the four final phases, and leaves out manual retries.

## Phases

${table(['Phase', 'Shown as', 'Meaning'], phases)}

## Causes

${table(['Cause', 'What has happened'], causes)}

## Transitions

Find the rows with the job's phase and the cause, in all sections. **The first row whose condition holds counts. If there is none, the job stays in its phase.** So cancelling
a job that cleans up changes nothing without \`force\`, and a clean-up goes through its attempts and waits within one phase. The conditions use these terms:

- A job **gets another attempt** after a failure if its retry policy allows that, and after a loss until it reaches \`maxLostAttempts\`. In mode \`atMostOnce\`, it gets
  none unless the lost attempt certainly never started. A clean-up has its own tries, and gets no other attempt once it has succeeded or was aborted.
- A job has **work to undo** if it is a [handler](../using/concepts.md#jobs) with \`cleanUpTimeoutMs\`, is not \`atMostOnce\`, and may have run a [durable step](../using/durable-steps.md). Undoing that work is its **clean-up**.
- A handler **cannot catch** a timeout, a crash, the loss of its worker or a misuse of durable steps. It can catch an error that it throws. It **sees** a cancellation when one of its steps or waits throws \`JobCancelled\`.
- **Open calls** are jobs that the handler has called, and that have not ended. They are cancelled with the job, or when it fails.
- A **parent** is a workflow, an array or a broadcast. Each of its child jobs has a life cycle of its own.

${Object.entries(TRANSITIONS).map(section).join('\n\n')}

## Becoming ready

\`makeReady\` is the only way to become ready. It makes these checks from left to right, and the first that applies makes the job wait. The assignment checks for
[stopped handlers](../reference/stopped-handlers.md) again. A new or retried run of a schedule first waits for its **turn** among that schedule's runs. A job holds its
unique key from its start to its end, and a manual retry is refused while another job holds the key, unless the two are consumers that take turns with it.

${table(['Why', 'Its delay', 'Its unique key is taken', 'Its clean-up has open calls', 'It follows a stopped handler'], checks)}
`;
}

function diagram(rows) {
  const nodeOf = (phase) => (FINAL_JOB_STATES.has(phase) ? 'finished' : phase);
  const edges = rows
    .filter(({ on }) => !on.includes('retry'))
    .flatMap(({ from, to }) => from.map((phase) => `  ${phase} --> ${nodeOf(to)}`));
  return ['```mermaid', 'flowchart TD', ...new Set(edges), '```'].join('\n');
}

function section([title, rows]) {
  const cells = rows.map(({ from, on, to, when = '' }) => [list(from), list(on), when, code(to)]);
  return `### ${title}\n\n${table(['In phase', 'Cause', 'If', 'Next phase'], cells)}`;
}

function table(header, rows) {
  return [header, header.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |`).join('\n');
}

function list(words) {
  return words.map(code).join(', ');
}

function code(word) {
  return `\`${word}\``;
}
