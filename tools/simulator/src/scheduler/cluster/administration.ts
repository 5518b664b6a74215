import {
  cancelJobFromWire,
  changeJobFromWire,
  pauseQueueFromWire,
  pauseQueueKeyFromWire,
  queueKeyFromWire,
  redriveQueueFromWire,
  resumeQueueFromWire,
  resumeQueueKeyFromWire,
  retryJobFromWire,
  setQueueFromWire,
  setQueueKeyFromWire,
} from '@synod/contracts';
import { cancelJob, changeJob, retryJob } from '@synod/coordinator';
import type { EndedJobModules } from '@synod/coordinator';
import type { Command, CommandReply } from '@synod/jobs';
import { expectNotRefused, unary } from './answers.js';
import { METHODS } from './methods.js';
import { answerSchedules } from '../schedules/schedules.js';
import type { CallEnd } from './streams.js';

/**
 * Handles the RPCs that change jobs, queues and schedules, as a real coordinator does. Returns false for other methods.
 */
export function administer(method: string, end: CallEnd, modules: EndedJobModules): boolean {
  const { propose } = modules;
  const change = async (command: Command): Promise<CommandReply> => expectNotRefused(await propose(command));
  const revisionOf = async (command: Command): Promise<{ revision: number }> => {
    const reply = await change(command);
    return { revision: reply.type === 'queueChanged' ? reply.revision : 0 };
  };
  switch (method) {
    case 'cancel':
      unary(end, METHODS.cancel, (request) => cancelJob(modules, cancelJobFromWire(request)));
      return true;
    case 'retryJob':
      unary(end, METHODS.retryJob, async (request) => ({
        revision: await retryJob(modules, retryJobFromWire(request)),
      }));
      return true;
    case 'changeJob':
      unary(end, METHODS.changeJob, async (request) => ({
        revision: await changeJob(modules, changeJobFromWire(request)),
      }));
      return true;
    case 'setQueue':
      unary(end, METHODS.setQueue, (request) => revisionOf(setQueueFromWire(request)));
      return true;
    case 'pauseQueue':
      unary(end, METHODS.pauseQueue, (request) => revisionOf(pauseQueueFromWire(request)));
      return true;
    case 'resumeQueue':
      unary(end, METHODS.resumeQueue, (request) => revisionOf(resumeQueueFromWire(request)));
      return true;
    case 'setQueueKey':
      unary(end, METHODS.setQueueKey, (request) => revisionOf(setQueueKeyFromWire(request)));
      return true;
    case 'pauseQueueKey':
      unary(end, METHODS.pauseQueueKey, (request) => revisionOf(pauseQueueKeyFromWire(request)));
      return true;
    case 'resumeQueueKey':
      unary(end, METHODS.resumeQueueKey, (request) => revisionOf(resumeQueueKeyFromWire(request)));
      return true;
    case 'resetQueueKey':
      unary(end, METHODS.resetQueueKey, (request) =>
        revisionOf({ type: 'resetQueueKey', ...queueKeyFromWire(request) }),
      );
      return true;
    case 'redriveQueue':
      unary(end, METHODS.redriveQueue, async (request) => {
        const reply = await change(redriveQueueFromWire(request));
        return reply.type === 'queueRedriven' ? { redriven: reply.redriven, more: reply.more } : {};
      });
      return true;
    case 'setSchedule':
    case 'deleteSchedule':
    case 'pauseSchedule':
    case 'resumeSchedule':
    case 'triggerSchedule':
      answerSchedules(method, end, propose);
      return true;
    default:
      return false;
  }
}
