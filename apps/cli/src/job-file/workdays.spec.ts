import { refuseUnknownWorkdays } from '../validation/unknown-workdays.js';
import { exportedFile } from './exported-file.js';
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

  it('must be defined in one of the files or in the cluster', async () => {
    const stored = { name: 'at', spec: { weekdays: [], except: [], also: [] } };
    const client = { workdays: { list: () => Promise.resolve([stored]) } };
    const check = (name: string) =>
      refuseUnknownWorkdays(client, [
        parseJobFile(`schedules: {s: {every: 1h, workdays: ${name}, job: {exec: ls}}}`, 'first.yaml'),
        parseJobFile('workdays: {de: {}}', 'second.yaml'),
      ]);
    await expect(check('de')).resolves.toBeUndefined();
    await expect(check('at')).resolves.toBeUndefined();
    await expect(check('fr')).rejects.toThrow(/first.yaml:1.*fr; known are at, de/);
  });

  it.each([
    ['workdays: de', /needs a mapping/],
    ['workdays: {de: {excpet: []}}', /has the key excpet/],
    ['workdays: {de: {weekdays: []}}', /is empty/],
  ])('are refused as %s', (text, message) => {
    expect(() => parseJobFile(text, 'days.yaml')).toThrow(message);
  });
});
