import type {
  AttemptEnd,
  JobsView,
  PlacementPolicy,
  ProposedAssignment,
  ReportAttempts,
  WorkerRecord,
} from '@synod/jobs';

export const SUCCESS: AttemptEnd = {
  outcome: 'succeeded',
  exitCode: 0,
  signal: '',
  message: '',
  result: Buffer.from('{"rows": 2, "files": ["a", "b"]}').toString('base64'),
  stdoutTail: '',
  stderrTail: '',
};

export const FAILURE: AttemptEnd = { ...SUCCESS, outcome: 'failed', exitCode: 1, result: '' };

/** Proposes a worker for a job as the planner would, which asks for a prefetch if the worker is full. */
export function proposalFor(
  worker: WorkerRecord,
  policy?: PlacementPolicy,
): Omit<ProposedAssignment, 'jobId' | 'jobRevision'> {
  const { workerId, incarnation, activeAttempts, capacity } = worker;
  const scores = [{ workerId, loadPercent: Math.floor((100 * activeAttempts) / capacity) }];
  return {
    workerId,
    workerIncarnation: incarnation,
    ...(policy && { choice: { policy, candidates: 1, scores } }),
    ...(activeAttempts >= capacity && { prefetch: true }),
  };
}

/** Adds a refill as the leader would. It offers the first jobs of two classes to the reporting worker and to another. */
export function withRefill(view: JobsView, command: ReportAttempts, otherWorkerId: string): ReportAttempts {
  if (!view.refills.arePossible()) return command;
  const ends = command.reports.filter(({ end }) => end !== undefined);
  return view.refills.asIfEnded(ends, () => {
    const classes = [...view.readyClasses()];
    const assignments = [command.workerId, otherWorkerId].flatMap((workerId, index) => {
      const worker = view.worker(workerId);
      const job = classes[index]?.first();
      return worker && job
        ? [{ jobId: job.jobId, jobRevision: job.revision, ...proposalFor(worker, job.placement) }]
        : [];
    });
    const jobIds = assignments.map(({ jobId }) => jobId);
    return { ...command, refill: { assignments, rivalsHash: view.refills.hashRivals(assignments, jobIds) } };
  });
}
