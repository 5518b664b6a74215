import { SynodClientError, type HandlerTaskSpec, type Schedule } from '@synod/client';
import { handlersOf, mapHandlers } from '@synod/job-file';
import { describeFailure, EXIT } from '../errors/failure.js';
import { exportFolder, writeBeside } from '../files/export-bundles.js';
import type { CliSession } from '../session/session.js';
import { readValue } from './read-value.js';

/**
 * Writes the stored payloads of the schedules beside the exported job file, and returns the schedules with a
 * `payloadFile` for each payload that was written. `file` is undefined for standard output, where nothing can be written.
 */
export async function exportPayloads(
  session: CliSession,
  schedules: readonly Schedule[],
  file: string | undefined,
): Promise<Schedule[]> {
  const names = new Map<string, string>();
  for (const { scheduleId, spec } of schedules) {
    const refs = handlersOf(spec.job).flatMap(({ payloadRef }) => payloadRef ?? []);
    if (refs.length === 0) continue;
    const leftOut = `the large payload of schedule ${scheduleId} is not in it, so another cluster will refuse that schedule`;
    if (file === undefined) {
      session.note(`${leftOut}: export to a file, and it is written beside that`);
      continue;
    }
    try {
      for (const ref of refs) {
        if (names.has(ref.sha256)) continue;
        const payload = await readValue(session.client, { scheduleId }, ref);
        names.set(ref.sha256, await writeBeside(file, `${ref.sha256}.payload`, payload));
      }
    } catch (error) {
      if (!(error instanceof SynodClientError)) throw error;
      session.note(`${leftOut}: ${describeFailure(error).line}`);
      session.exitStatus = EXIT.failure;
    }
  }
  if (file !== undefined && names.size > 0)
    session.note(`the schedules' large payloads are in ${exportFolder(file)}: keep it beside ${file}`);

  const withFile = (task: HandlerTaskSpec) => {
    const payloadFile = names.get(task.payloadRef?.sha256 ?? '');
    return payloadFile === undefined ? task : { handler: task.handler, payloadFile };
  };
  return schedules.map((schedule) => ({
    ...schedule,
    spec: { ...schedule.spec, job: mapHandlers(schedule.spec.job, withFile) },
  }));
}
