import type { Fields } from '@synod/job-file';
import { checkJobFiles } from '@synod/job-file/check';
import { Document, Scalar, visit } from 'yaml';
import { Packer } from '../files/packer.js';

/** YAML 1.1 takes these characters for line breaks unless they are escaped. */
const UNICODE_BREAKS = /[\u0085\u2028\u2029]/g;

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
  const document = new Document(value, { compat: 'yaml-1.1', aliasDuplicateObjects: false });
  visit(document, {
    Scalar(_key, node) {
      if (typeof node.value === 'string' && node.value.search(UNICODE_BREAKS) >= 0) node.type = Scalar.QUOTE_DOUBLE;
    },
  });
  const escaped = (character: string) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
  return document.toString({ lineWidth: 0, doubleQuotedAsJSON: true }).replaceAll(UNICODE_BREAKS, escaped);
}
