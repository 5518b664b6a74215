import type { Fields } from '@synod/job-file';
import { checkJobFiles } from '@synod/job-file/check';
import { stringify } from 'yaml';
import { Packer } from '../files/packer.js';

/** Returns what `synod apply` would refuse in this schedule. */
export async function problemsOfSchedule(id: string, schedule: Fields): Promise<string[]> {
  const text = yamlOf({ schedules: { [id]: schedule } });
  const source = { nameOf: () => 'jobs.yaml', read: async () => text, packer: new Packer() };
  const { problems } = await checkJobFiles(source, ['jobs.yaml']);
  // The schedule is not written, so its line would mislead.
  return problems.map(({ message }) => message.replace(/^jobs\.yaml:\d+: /, ''));
}

/** Helm reads YAML 1.1, so texts such as `on` are quoted. */
export function yamlOf(value: unknown): string {
  return stringify(value, { compat: 'yaml-1.1', aliasDuplicateObjects: false, lineWidth: 0, doubleQuotedAsJSON: true });
}
