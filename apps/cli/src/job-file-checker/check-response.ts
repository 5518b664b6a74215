import {
  scheduleSpecToWire,
  setNotificationRequest,
  setQueueRequest,
  setWorkdaysRequest,
  specsToWire,
} from '@synod/client/requests';
import type { WireCheckJobFileResponseInput, WireJobFileDefinitionInput } from '@synod/wire';
import { CliError } from '../errors/failure.js';
import { namesSet, SET_IS_IGNORED } from '../job-file/ignored-set.js';
import type { JobFile } from '../job-file/job-file.js';
import { checkJobFilesFrom, type JobFileSource } from '../validation/check-job-files.js';

/** The name of the file in messages. */
const NAME = 'file';
const MAX_PROBLEMS = 100;

/** The text comes from a remote caller, so the paths in it must never be read from this host's disk. */
const NO_LOCAL_FILES: JobFileSource['packer'] = {
  pack: (_directory, _paths, origin) => refuseLocalFiles(origin),
  load: (_directory, _archive, _bundle, origin) => refuseLocalFiles(origin),
};

/** Checks the text of a job file as `synod validate` does, and converts its contents to the messages of the API. */
export async function checkResponse(text: string): Promise<WireCheckJobFileResponseInput> {
  const source = { read: () => Promise.resolve(text), packer: NO_LOCAL_FILES };
  const checked = await checkJobFilesFrom(source, [NAME]);
  const [file] = checked.files;
  const problems = [...checked.problems, ...checked.duplicates].sort(
    (one, other) => (one.line ?? 0) - (other.line ?? 0),
  );
  if (file === undefined || problems.length > 0) {
    return { problems: problems.slice(0, MAX_PROBLEMS).map(({ line, message }) => ({ line, message })) };
  }
  return {
    warnings: [...checked.notices, ...(namesSet(file) ? [SET_IS_IGNORED] : [])],
    jobs: file.jobs.length === 0 ? [] : specsToWire(file.jobs),
    definitions: definitionsIn(file),
    idempotencyKey: file.idempotencyKey,
    idempotencyKeyLifetimeMs: file.idempotencyKeyLifetimeMs,
  };
}

function definitionsIn({ workdays, queues, notifications, schedules }: JobFile): WireJobFileDefinitionInput[] {
  return [
    ...workdays.map(({ name, spec }) => ({ definition: { name, workdays: setWorkdaysRequest(name, spec).spec } })),
    ...queues.map(({ queue: name, settings, paused }) => ({
      definition: { name, queue: setQueueRequest(name, settings).settings },
      paused,
    })),
    ...notifications.map(({ name, spec }) => ({
      definition: { name, notification: setNotificationRequest(name, spec).spec },
    })),
    ...schedules.map(({ scheduleId: name, spec, paused, pauseReason }) => ({
      definition: { name, schedule: scheduleSpecToWire(spec) },
      paused,
      pauseReason,
    })),
  ];
}

function refuseLocalFiles(origin: string): never {
  throw new CliError('filesRefused', `${origin}: names local files, which only synod submit can send`);
}
