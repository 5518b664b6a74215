// Reports the results of a mutation run as text, as a Markdown table and as JSON.
import { PITFALLS } from './pitfalls.mjs';

/** The minimum number of mutants (deliberate bugs) that the simulator must detect in a run of all mutants. */
export const LEAST_SIMULATOR_KILLS = 15;

/**
 * Summarises a run. Each entry of `results` is `{ mutant, outcome, killer?, seeds?, seconds }` or `{ mutant, outcome:
 * 'error', message, seconds }`.
 */
export function summarise(results, { whole, seeds }) {
  const controls = results.filter(({ mutant }) => mutant.control);
  const mutants = results.filter(({ mutant }) => !mutant.control);
  const killed = mutants.filter(({ outcome }) => outcome === 'killed');
  const bySimulator = killed.filter(({ killer }) => killer.place.startsWith('simulator'));
  const problems = [
    ...mutants
      .filter(({ outcome }) => outcome !== 'killed')
      .map((result) => `${result.mutant.id}: ${problemText(result)}`),
    ...controls
      .filter(({ outcome }) => outcome !== 'survived')
      .map((result) => `${result.mutant.id}: ${controlProblemText(result)}`),
  ];
  if (whole && bySimulator.length < LEAST_SIMULATOR_KILLS) {
    problems.push(`only ${bySimulator.length} mutants died in the simulator; it has to be ${LEAST_SIMULATOR_KILLS}`);
  }
  const seedsToKill = bySimulator.map((result) => result.seeds).sort((left, right) => left - right);
  return {
    mutants: mutants.length,
    controls: controls.length,
    killed: killed.length,
    killedBy: countBy(killed, ({ killer }) => killer.place),
    seedsAtMost: seeds,
    medianSeedsToKill: seedsToKill[Math.floor((seedsToKill.length - 1) / 2)],
    mostSeedsToKill: seedsToKill.at(-1),
    seconds: results.reduce((sum, result) => sum + result.seconds, 0),
    problems,
    passed: problems.length === 0 && results.length > 0,
    results: results.map(({ mutant, ...result }) => ({ ...described(mutant), ...result })),
  };
}

function described({ id, pitfall, title, quietBecause, control, edits }) {
  return { id, pitfall, title, quietBecause, control, files: [...new Set(edits.map(({ file }) => file))] };
}

function problemText({ outcome, killer, message, seeds }) {
  if (outcome === 'error') return message;
  if (outcome === 'loud') return `is loud: ${killerText(killer)} has no faults and notices it`;
  return `survived${seeds > 0 ? ` ${seeds} seeds and its tests` : ' its tests'}: a hole in the suite`;
}

function controlProblemText({ outcome, killer, message }) {
  if (outcome === 'error') return message;
  return `changes nothing, and yet died by ${killerText(killer)}: the harness reports false kills`;
}

/** Describes what killed a mutant, such as `simulator seed 3: I4` or `unit libs/x/src/y.spec.ts: name`. */
export function killerText({ place, seed, invariant, file, name }) {
  return seed === undefined ? `${place} ${file}: ${name}` : `${place} seed ${seed}: ${invariant}`;
}

/** The progress line that is printed when a mutant has been tested. */
export function resultLine({ mutant, outcome, killer, seeds, message, seconds }) {
  const about =
    killer === undefined
      ? (message ?? (seeds > 0 ? `${seeds} seeds, and its tests` : 'its tests'))
      : killerText(killer);
  return `${mutant.pitfall.padEnd(7)} ${mutant.id.padEnd(36)} ${outcome.padEnd(8)} ${seconds.toFixed(1).padStart(6)} s  ${about}\n`;
}

/** The summary that is printed at the end of a run. */
export function summaryText(summary) {
  const places = Object.entries(summary.killedBy).map(([place, count]) => `${count} by ${place}`);
  const lines = [
    `${summary.killed} of ${summary.mutants} mutants killed${places.length > 0 ? ` (${places.join(', ')})` : ''}`,
  ];
  if (summary.medianSeedsToKill !== undefined) {
    lines.push(
      `seeds to a kill: median ${summary.medianSeedsToKill}, at the most ${summary.mostSeedsToKill} of ${summary.seedsAtMost}`,
    );
  }
  const survived = summary.results.filter(({ control, outcome }) => control && outcome === 'survived').length;
  if (summary.controls > 0) lines.push(`${survived} of ${summary.controls} controls survived everything`);
  lines.push(...summary.problems.map((problem) => `FAILED  ${problem}`), summary.passed ? 'passed' : 'failed');
  return `${lines.join('\n')}\n`;
}

/**
 * Returns a Markdown table with one row for each pitfall (a known class of bug). A row lists the mutants that introduce
 * such a bug, and counts how many of them each kind of check (simulator, unit test or scenario) caught.
 */
export function markdownTable(summary) {
  const mutants = summary.results.filter(({ control }) => !control);
  const rows = [...new Set(mutants.map(({ pitfall }) => pitfall))].map((pitfall) => {
    const results = mutants.filter((result) => result.pitfall === pitfall);
    const names = results.map(({ id }) => `\`${id.slice(pitfall.length + 1)}\``).join(', ');
    const counts = countBy(results, ({ outcome, killer }) => killer?.place ?? outcome);
    const killers = Object.entries(counts).map(([place, count]) => `${count} ${place}`);
    return `| ${pitfall} | ${PITFALLS[pitfall]} | ${names} | ${killers.join(', ')} |`;
  });
  const head = ['| | pitfall | mutants | killed by |', '|---|---|---|---|'];
  return `${[...head, ...rows].join('\n')}\n\n${summaryText(summary).trim().split('\n').join('  \n')}\n`;
}

export const MARKS = ['<!-- mutants:begin -->', '<!-- mutants:end -->'];

/** Replaces the table between the markers in `text`. If `text` has no markers, returns only the table with markers. */
export function withTable(text, table) {
  const [begin, end] = MARKS.map((mark) => text.indexOf(mark));
  if (begin === -1 || end < begin) return `${MARKS[0]}\n\n${table}\n${MARKS[1]}\n`;
  return `${text.slice(0, begin)}${MARKS[0]}\n\n${table}\n${text.slice(end)}`;
}

function countBy(items, keyOf) {
  const counts = {};
  for (const item of items) counts[keyOf(item)] = (counts[keyOf(item)] ?? 0) + 1;
  return counts;
}
