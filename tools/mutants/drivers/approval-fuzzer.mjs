// Like fuzzer.mjs, but every log has only runs of approvals and their retries.
import { runLogs } from './run-logs.mjs';

void runLogs({ subject: 'approvals', hasPipelines: false, isCrowded: false });
