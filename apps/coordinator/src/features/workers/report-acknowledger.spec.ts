import { VirtualClock } from '@synod/testkit';
import type { WireReportsAcknowledgedInput } from '@synod/wire';
import { COLLECTING_MS, MAX_COLLECTED, ReportAcknowledger } from './report-acknowledger.js';

/** Returns an acknowledger that has just sent its first message, which is not in `sent`. */
function busyAcknowledger() {
  const clock = new VirtualClock();
  const sent: WireReportsAcknowledgedInput[] = [];
  const acknowledger = new ReportAcknowledger({ clock, timers: clock }, (message) => sent.push(message));
  acknowledger.acknowledge('0');
  expect(sent.splice(0)).toEqual([{ sequences: ['0'] }]);
  return { clock, sent, acknowledger };
}

describe('acknowledgements of reports', () => {
  it('an acknowledgement after a pause is sent at once', () => {
    const { clock, sent, acknowledger } = busyAcknowledger();
    clock.advance(COLLECTING_MS);
    acknowledger.acknowledge('1');
    expect(sent).toEqual([{ sequences: ['1'] }]);
  });

  it('acknowledgements that follow a message closely share the next one, which is sent even if no more come', () => {
    const { clock, sent, acknowledger } = busyAcknowledger();
    acknowledger.acknowledge('1');
    acknowledger.acknowledge('2');
    expect(sent).toEqual([]);
    clock.advance(COLLECTING_MS);
    expect(sent).toEqual([{ sequences: ['1', '2'] }]);
  });

  it('a full message is sent at once and only once, so that a worker never waits for the timer', () => {
    const { clock, sent, acknowledger } = busyAcknowledger();
    const sequences = Array.from({ length: MAX_COLLECTED }, (_, index) => String(index + 1));
    for (const sequence of sequences) acknowledger.acknowledge(sequence);
    expect(sent).toEqual([{ sequences }]);
    clock.advance(COLLECTING_MS);
    expect(sent).toHaveLength(1);
  });

  it('a hint about the leader is sent at once, with the acknowledgements that wait', () => {
    const { sent, acknowledger } = busyAcknowledger();
    acknowledger.acknowledge('1');
    acknowledger.acknowledge('2', 'LEADER_HINT_FIND');
    expect(sent).toEqual([{ sequences: ['1', '2'], leaderHint: 'LEADER_HINT_FIND' }]);
  });
});
