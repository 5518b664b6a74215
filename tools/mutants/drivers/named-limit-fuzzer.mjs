// Like fuzzer.mjs, but every log has only named limits, and the jobs that they count.
import { runLogs } from './run-logs.mjs';

void runLogs({ subject: 'namedLimits', hasPipelines: false, isCrowded: false });
