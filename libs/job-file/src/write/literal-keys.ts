import type { JobSpec } from '@synod/client';
import { IGNORE_KEY, keyName } from '../notices/finding.js';
import { jobKeyFindings } from '../notices/key-findings.js';
import type { Fields } from '../read/fields.js';
import { allJobsOf } from '../read/inner-jobs.js';

/** Returns the key that lets a stored job be applied again although some of its keys look like placeholders. */
export function literalKeysField(job: JobSpec): Fields {
  const findings = allJobsOf(job).flatMap((inner) => jobKeyFindings(inner));
  return findings.length === 0 ? {} : { [IGNORE_KEY]: [...new Set(findings.map(({ key }) => keyName(key)))] };
}
