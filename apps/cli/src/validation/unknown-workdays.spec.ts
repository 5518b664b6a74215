import { parseJobFile } from '@synod/job-file';
import { refuseUnknownWorkdays } from './unknown-workdays.js';

describe('working days in a job file', () => {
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
});
