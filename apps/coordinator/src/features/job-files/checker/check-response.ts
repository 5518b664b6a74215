import {
  scheduleSpecToWire,
  setLimitRequest,
  setNotificationRequest,
  setQueueRequest,
  setWorkdaysRequest,
  specsToWire,
} from '@synod/client/requests';
import {
  JobFileError,
  missingTargets,
  missingTargetText,
  namesSet,
  problemAt,
  SET_IS_IGNORED,
  type FilePacker,
  type FilePlace,
  type JobFile,
} from '@synod/job-file';
import { checkJobFiles } from '@synod/job-file/check';
import type { WireCheckJobFileResponseInput, WireJobFileDefinitionInput } from '@synod/wire';

/** The name of the file in messages. */
const NAME = 'file';
const MAX_PROBLEMS = 100;
const MAX_NOTICES = 100;

/** The text comes from a remote caller, so the paths in it must never be read from this host's disk. */
const NO_LOCAL_FILES: FilePacker = {
  pack: (_directory, _paths, place) => refuseLocalFiles(place),
  load: (_directory, _archive, _bundle, place) => refuseLocalFiles(place),
  readPayload: (_directory, _path, place) => refuseLocalFiles(place),
};

/** Checks the text of a job file as `synod validate` does, and converts its contents to the messages of the API. */
export async function checkResponse(
  text: string,
  unknownTargets: readonly string[] = [],
): Promise<WireCheckJobFileResponseInput> {
  const source = { nameOf: () => NAME, read: () => Promise.resolve(text), packer: NO_LOCAL_FILES };
  const checked = await checkJobFiles(source, [NAME]);
  const [file] = checked.files;
  const problems = [...checked.problems, ...checked.duplicates].sort(
    (one, other) => (one.line ?? 0) - (other.line ?? 0),
  );
  if (file === undefined || problems.length > 0) {
    return { problems: problems.slice(0, MAX_PROBLEMS).map(({ line, message }) => ({ line, message })) };
  }
  const ofTargets = missingTargets([file])
    .filter(({ kind, name }) => unknownTargets.includes(`${kind} ${name}`))
    .map((target) => missingTargetText(target, 'this file or the cluster'));
  return {
    warnings: [
      ...firstNotices([...checked.notices, ...checked.reminders, ...ofTargets]),
      ...(namesSet(file) ? [SET_IS_IGNORED] : []),
    ],
    jobs: file.jobs.length === 0 ? [] : specsToWire(file.jobs),
    definitions: definitionsIn(file),
    idempotencyKey: file.idempotencyKey,
    idempotencyKeyLifetimeMs: file.idempotencyKeyLifetimeMs,
  };
}

function definitionsIn({ workdays, queues, limits, notifications, schedules }: JobFile): WireJobFileDefinitionInput[] {
  return [
    ...workdays.map(({ name, spec }) => ({ definition: { name, workdays: setWorkdaysRequest(name, spec).spec } })),
    ...limits.map(({ name, settings, paused }) => ({
      definition: { name, limit: setLimitRequest(name, settings).settings },
      paused,
    })),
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

function refuseLocalFiles(place: FilePlace): never {
  const message = `${String(place)}: names local files, which only synod submit can send`;
  throw new JobFileError('filesRefused', problemAt(place, message));
}

function firstNotices(notices: readonly string[]): readonly string[] {
  if (notices.length <= MAX_NOTICES) return notices;
  const rest = `these are ${MAX_NOTICES} of ${notices.length} notices: synod validate prints them all`;
  return [...notices.slice(0, MAX_NOTICES), rest];
}
