// Like fuzzer.mjs, but every log has only jobs of two handlers that share their unique keys.
import { runLogs } from './run-logs.mjs';

void runLogs({ subject: 'uniqueKeys', hasPipelines: false, isCrowded: false });
