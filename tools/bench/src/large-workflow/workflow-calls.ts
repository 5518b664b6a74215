import { once } from 'node:events';
import { credentials } from '@grpc/grpc-js';
import { callUnary } from '@synod/rpc';
import { services, STEPS_MAX } from '@synod/wire';
import type { WireSubmitStreamResponse } from '@synod/wire';

const SCHEDULE_ID = 'large';
const NEVER_SOON = '0 0 29 2 *';
const CALL_OPTIONS = { deadlineMs: 60_000 };
const CHANNEL_OPTIONS = { 'grpc.max_receive_message_length': -1 };

/** Sends workflows of the largest size to one coordinator, and reads them back, by gRPC and HTTP. */
export class WorkflowCalls {
  private readonly jobs;
  private readonly schedules;
  private workflows = 0;
  private lastJobId = '';

  constructor(
    address: string,
    private readonly httpUrl: string,
  ) {
    this.jobs = new services.JobService(address, credentials.createInsecure(), CHANNEL_OPTIONS);
    this.schedules = new services.ScheduleService(address, credentials.createInsecure(), CHANNEL_OPTIONS);
  }

  /** The calls by name. They must run in this order, because later calls use what earlier calls created. */
  readonly byName: Readonly<Record<string, () => Promise<unknown>>> = {
    'POST /v1/jobs': () => this.http('POST', '/v1/jobs', this.newWorkflow()),
    'POST /v1/jobs:plan': () => this.http('POST', '/v1/jobs:plan', { specs: [this.newWorkflow()] }),
    SubmitJobs: () => callUnary(this.jobs, 'submitJobs', { specs: [this.newWorkflow()] }, CALL_OPTIONS),
    SubmitStream: () => this.submitOnStream(),
    SubmitJob: () => this.submit(this.newWorkflow()),
    GetJob: () => callUnary(this.jobs, 'getJob', { jobId: this.lastJobId }, CALL_OPTIONS),
    'GET /v1/jobs/ID': () => this.http('GET', `/v1/jobs/${this.lastJobId}`),
    ResubmitJob: () => callUnary(this.jobs, 'resubmitJob', { jobId: this.lastJobId }, CALL_OPTIONS),
    'PUT /v1/schedules/ID': () => this.http('PUT', `/v1/schedules/${SCHEDULE_ID}`, { spec: this.newSchedule() }),
    SetSchedule: () =>
      callUnary(this.schedules, 'setSchedule', { scheduleId: SCHEDULE_ID, spec: this.newSchedule() }, CALL_OPTIONS),
    TriggerSchedule: () => this.http('POST', `/v1/schedules/${SCHEDULE_ID}:trigger`, { overlap: 'allowAll' }),
    GetSchedule: () => callUnary(this.schedules, 'getSchedule', { scheduleId: SCHEDULE_ID }, CALL_OPTIONS),
    'GET /v1/schedules/ID': () => this.http('GET', `/v1/schedules/${SCHEDULE_ID}`),
    ListSchedules: () => callUnary(this.schedules, 'listSchedules', {}, CALL_OPTIONS),
    'GET /v1/schedules': () => this.http('GET', '/v1/schedules'),
    'SubmitJob, all steps ready at once': () => this.submit(this.newWorkflow(STEPS_MAX)),
    'CancelJob, all steps ready': () => callUnary(this.jobs, 'cancelJob', { jobId: this.lastJobId }, CALL_OPTIONS),
  };

  close(): void {
    this.jobs.close();
    this.schedules.close();
  }

  /** Returns a workflow that differs from all earlier ones. Each step needs one step of the previous stage. */
  private newWorkflow(stepsPerStage = 100) {
    this.workflows += 1;
    const steps = Array.from({ length: STEPS_MAX }, (_, index) => ({
      name: `s${index}`,
      ...(index < stepsPerStage ? {} : { needs: { [`s${index - stepsPerStage}`]: 'succeeded' } }),
      job: { exec: { command: 'echo', args: [`${index + this.workflows}`] } },
    }));
    return { workflow: { steps } };
  }

  private newSchedule() {
    return { cron: NEVER_SOON, job: this.newWorkflow() };
  }

  private async submit(spec: ReturnType<typeof this.newWorkflow>): Promise<void> {
    this.lastJobId = (await callUnary(this.jobs, 'submitJob', { spec }, CALL_OPTIONS)).jobId;
  }

  private async submitOnStream(): Promise<void> {
    const stream = this.jobs.submitStream();
    stream.end({ submissions: [{ requestId: 1, specs: [this.newWorkflow()] }] });
    const [{ answers }] = (await once(stream, 'data')) as [WireSubmitStreamResponse];
    if (answers[0]?.error) throw new Error(`SubmitStream: ${answers[0].error.message}`);
  }

  private async http(method: string, path: string, json?: object): Promise<void> {
    const content = json && { body: JSON.stringify(json), headers: { 'content-type': 'application/json' } };
    const response = await fetch(this.httpUrl + path, { method, ...content });
    const text = await response.text();
    if (!response.ok) throw new Error(`${method} ${path}: ${text}`);
  }
}
