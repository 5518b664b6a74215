import { queueSettings } from '../queues/queue.js';
import { added, count, optional, text, word } from '../../../record-declarations/cells.js';
import { record } from '../../../record-declarations/records.js';
import type { ValueOf } from '../../../record-declarations/shape.js';
import { scheduleSpec } from '../schedules/schedule.js';

const auditSubject = word('submission', 'job', 'queue', 'schedule', 'worker', 'token', 'cluster');
export type AuditSubject = ValueOf<typeof auditSubject>;

export const auditRecord = record({
  /** Increases with each audit record. */
  sequence: count,
  atMs: count,
  principal: text,
  address: text,
  subject: auditSubject,
  /**
   * The id of the object that the action affected, such as a job or schedule. For a submission, it is the queue of the
   * first job.
   */
  target: text,
  action: text,
  detail: text,
  /**
   * How many times the action occurred. Repeats within a minute of `atMs` share this one record. For submissions, this
   * is the number of submitted jobs instead.
   */
  count,
  /**
   * The previous definition of the schedule that the action deleted or replaced. `formerQueue` is the same for a
   * queue's settings.
   */
  formerSchedule: optional(scheduleSpec),
  formerQueue: optional(queueSettings),
  /**
   * The queue of the job or schedule that the action affected, which decides whose share of the audit log the record
   * takes. Empty if the queue is unknown. Available since feature level 13.
   */
  queue: added(text),
});
/** One entry of the audit log: who did what, and from which address. */
export type AuditRecord = ValueOf<typeof auditRecord>;

export type AuditEvent = Pick<AuditRecord, 'subject' | 'target' | 'action' | 'detail'>;
