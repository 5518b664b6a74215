// The entry point with which mutation testing runs the fuzzer of the state machine. It is bundled with one deliberate
// bug inserted, and has the arguments and the output of `runSeeds`.
import { runRandomLog } from '../../../apps/simulator/src/fuzzer/random-log.ts';

async function runLogs(first, last) {
  for (let seed = first; seed <= last; seed += 1) {
    const { fault } = await runRandomLog(seed);
    const failure =
      fault === undefined ? null : { invariant: fault.kind, detail: fault.detail.replace(/^InvariantViolation: /, '') };
    process.stdout.write(`${JSON.stringify({ seed, failure })}\n`);
    if (fault !== undefined) break;
  }
}

void runLogs(Number(process.argv[2]), Number(process.argv[3]));
