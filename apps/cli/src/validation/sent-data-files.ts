import { resolve, sep } from 'node:path';
import { readYaml, withoutJsonComments } from '@synod/config';
import {
  bundlesOf,
  handlersOf,
  isFields,
  localSourceOf,
  parseJobFile,
  payloadFileOf,
  type Fields,
} from '@synod/job-file';
import { readableJobsOf, textOf } from './readable-jobs.js';

/** A document with one of these keys at its top level is a job file, valid or not. */
const DEFINING_KEYS = 'queues|schedules|notifications|workdays|jobs|exec|script|handler|http';
const TOP_LEVEL_KEY = new RegExp(`^(${DEFINING_KEYS})$`);
/** Matches such a key at any depth. A sent file without one is data, and needn't be parsed. */
const MENTIONS_KEY = new RegExp(String.raw`\b(${DEFINING_KEYS}|scheduleId)["']?\s*:(?!//)`);
/** Matches such a key in a text that isn't valid YAML: at the start of a line, or anywhere in JSON's syntax. */
const KEY_IN_BROKEN_TEXT = new RegExp(String.raw`(^(- +)?|[{,]\s*)["']?(${DEFINING_KEYS})["']?\s*:(?!//)`, 'm');

/**
 * Leaves out the YAML and JSON files that are data for jobs, such as `config.yaml` in `files: [config.yaml]`. A file
 * with a key of a job file at its top level is kept even if it is sent too, so that a mistake in it is reported, and
 * `--prune` doesn't delete its definitions.
 */
export function withoutSentData(paths: readonly string[]): string[] {
  const sent = paths.flatMap(pathsSentBy);
  const isSent = (path: string) => sent.some((named) => path === named || path.startsWith(named + sep));
  return paths.filter((path) => !isSent(resolve(path)) || isMeantAsJobFile(path));
}

function isMeantAsJobFile(path: string): boolean {
  const text = textOf(path);
  if (!MENTIONS_KEY.test(text)) return false;
  let mappings: Fields[];
  try {
    // A document may be a list of jobs. The file's name isn't passed on, because data needn't be strict JSON.
    const values = readYaml(withoutJsonComments(text), 'data', ['binary']).flatMap(({ value }) => value);
    mappings = values.filter(isFields);
  } catch {
    return KEY_IN_BROKEN_TEXT.test(text);
  }
  if (mappings.some(hasNamedLimit)) return true;
  const keys = mappings.flatMap((fields) => Object.keys(fields));
  const isShownSchedule = keys.includes('scheduleId') && keys.includes('spec');
  // A job may have only an `image`. Settings often have that key too, so it counts only in a valid job file.
  return keys.some((key) => TOP_LEVEL_KEY.test(key)) || isShownSchedule || parses(text, path);
}

/** Settings often have the key `limits` too, so it counts only if one of its entries names queues. */
function hasNamedLimit({ limits }: Fields): boolean {
  return isFields(limits) && Object.values(limits).some((limit) => isFields(limit) && 'queues' in limit);
}

function parses(text: string, path: string): boolean {
  try {
    parseJobFile(text, path);
    return true;
  } catch {
    return false;
  }
}

/**
 * Returns the absolute paths that a job file names in `files` and `payloadFile`. Its mistakes are reported later, when it
 * is checked.
 */
function pathsSentBy(path: string): string[] {
  const text = textOf(path);
  if (!/files|payloadFile|workflow/.test(text) || !(MENTIONS_KEY.test(text) || /image|workflow/.test(text))) return [];
  const jobs = readableJobsOf(text, path);
  const bundled = jobs.flatMap(bundlesOf).flatMap((bundle) => {
    const source = localSourceOf(bundle);
    return source === undefined ? [] : (bundle.paths ?? []).map((named) => resolve(source.place.directory(), named));
  });
  const payloads = jobs.flatMap(handlersOf).flatMap((task) => payloadFileOf(task) ?? []);
  return [...bundled, ...payloads.map((payload) => resolve(payload.place.directory(), payload.path))];
}
