import { exportedFile } from '../write/exported-file.js';
import { parseJobFile } from './job-file.js';

describe('working days in a job file', () => {
  it('are read back from an export, along with the schedules that use them', () => {
    const days = { weekdays: ['mon', 'sat'], except: ['2026-12-25'], also: ['2026-12-20'] };
    const spec = { timing: { everyMs: 60_000 }, workdays: 'de', job: { exec: { command: 'true' } } };
    const text = exportedFile([], [{ scheduleId: 's', paused: false, spec }], 'yaml', [{ name: 'de', spec: days }]);
    expect(parseJobFile(text ?? '', 'all.yaml')).toMatchObject({
      workdays: [{ name: 'de', spec: days }],
      schedules: [{ spec: { workdays: 'de' } }],
    });
  });

  it('may be all that the file holds, with dates that are not quoted', () => {
    const { workdays } = parseJobFile('workdays: {de: {except: [2026-12-25]}}', 'days.yaml');
    expect(workdays).toMatchObject([{ name: 'de', spec: { except: ['2026-12-25'] } }]);
  });

  it.each([
    ['workdays: de', /needs a mapping/],
    ['workdays: {de: {excpet: []}}', /has the key excpet/],
    ['workdays: {de: {weekdays: []}}', /is empty/],
  ])('are refused as %s', (text, message) => {
    expect(() => parseJobFile(text, 'days.yaml')).toThrow(message);
  });
});
