// Like fuzzer.mjs, but every log has only the missed times and backfills of one frequent schedule.
import { runLogs } from './run-logs.mjs';

void runLogs({ subject: 'pastTimes', hasPipelines: false, isCrowded: false });
