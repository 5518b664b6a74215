// Runs random logs of the state machine's fuzzer, with the arguments and the output of `runSeeds`.
import { runRandomLog } from '../../simulator/src/fuzzer/random-log.ts';

export async function runLogs(options) {
  for (let seed = Number(process.argv[2]); seed <= Number(process.argv[3]); seed += 1) {
    const { fault } = await runRandomLog(seed, options);
    const failure =
      fault === undefined ? null : { invariant: fault.kind, detail: fault.detail.replace(/^\w*Violation: /, '') };
    process.stdout.write(`${JSON.stringify({ seed, failure })}\n`);
    if (fault !== undefined) break;
  }
}
