// The entry point with which mutation testing runs the fuzzer of the state machine. It is bundled like scheduler.mjs, and
// has the arguments and the output of `runSeeds`.
import { runRandomLog } from '../../simulator/src/fuzzer/random-log.ts';

const about = (subject) => ({ subject, hasPipelines: false, isCrowded: false });

/** The kinds of log, by the name of their place. */
const LOGS = {
  fuzzer: {},
  'pipeline-fuzzer': { hasPipelines: true },
  'approval-fuzzer': about('approvals'),
  'unique-key-fuzzer': about('uniqueKeys'),
  'named-limit-fuzzer': about('namedLimits'),
  'past-time-fuzzer': about('pastTimes'),
};

async function runLogs(options) {
  for (let seed = Number(process.argv[2]); seed <= Number(process.argv[3]); seed += 1) {
    const { fault } = await runRandomLog(seed, options);
    const failure =
      fault === undefined ? null : { invariant: fault.kind, detail: fault.detail.replace(/^\w*Violation: /, '') };
    process.stdout.write(`${JSON.stringify({ seed, failure })}\n`);
    if (fault !== undefined) break;
  }
}

void runLogs(LOGS[process.env.WORLD]);
