import { firingOutcomes, triggerScheduleFromWire } from '@synod/contracts';
import { trigger } from '@synod/coordinator';
import type { TriggerModules } from '@synod/coordinator';
import { expectNotRefused, unary } from '../cluster/answers.js';
import { METHODS } from '../cluster/methods.js';
import type { CallEnd } from '../cluster/streams.js';

/** Handles a trigger with the coordinator's own code, which checks the values and works out the date. */
export function answerTrigger(end: CallEnd, modules: Omit<TriggerModules, 'authorize'>): void {
  unary(end, METHODS.triggerWithInputs, async (request) => {
    const command = triggerScheduleFromWire(request);
    const reply = expectNotRefused(await trigger({ ...modules, authorize: () => undefined }, command));
    if (reply.type !== 'scheduleTriggered') throw new TypeError(reply.type);
    const { outcome, reason, jobId = '' } = reply;
    return { outcome: firingOutcomes.toWire[outcome], reason, jobId };
  });
}
