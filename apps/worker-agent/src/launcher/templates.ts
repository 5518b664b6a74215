import { readFileSync } from 'node:fs';
import { decodeText, UsageError } from '@synod/config';
import { DEFAULT_POD_TEMPLATE } from '@synod/jobs';
import { messageOf } from '../shared/platform/platform.js';
import { JOB_CONTAINER } from './kubernetes/objects.js';
import type { Metadata, PodSpec } from './kubernetes/objects.js';

/** An operator's settings for pods. */
export interface PodTemplate {
  /** The queues whose jobs may use the template. Empty means all queues. */
  readonly queues: readonly string[];
  /** The Kubernetes namespace of the pods. The default is the launcher's `--namespace`. */
  readonly namespace?: string;
  readonly metadata?: Pick<Metadata, 'labels' | 'annotations'>;
  readonly spec?: PodSpec;
}

const KEYS = ['queues', 'namespace', 'metadata', 'spec'];
const NAME = /^[A-Za-z0-9][\w.-]{0,62}$/;
const NAMESPACE = /^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/;
const ALL_QUEUES = '*';
/** The lease can end a container only if it has its own first process, and never restarts. */
const REFUSED_IN_SPEC = ['hostPID', 'shareProcessNamespace', 'restartPolicy'];
const REFUSED_IN_CONTAINER = ['image', 'imagePullPolicy', 'command', 'args', 'restartPolicy'];

/** Reads a JSON file of templates by name. The default template exists even without a file. Throws UsageError. */
export function readTemplates(file: string | undefined): ReadonlyMap<string, PodTemplate> {
  try {
    const given: unknown = file === undefined ? {} : JSON.parse(decodeText(readFileSync(file), file));
    if (!isObject(given)) throw new Error('write an object with one key for each template');
    const entries = Object.entries({ [DEFAULT_POD_TEMPLATE]: {}, ...given });
    return new Map(entries.map(([name, template]) => [name, checkedTemplate(name, template)]));
  } catch (error) {
    throw new UsageError({ code: 'invalidValue', option: '--templates' }, `--templates: ${file}: ${messageOf(error)}`);
  }
}

function checkedTemplate(name: string, template: unknown): PodTemplate {
  const refusal = (problem: string) => new Error(`the template ${name} ${problem}`);
  if (!NAME.test(name)) throw refusal('needs a name of up to 63 letters, digits, dots, dashes and underscores');
  if (!isObject(template)) throw refusal(`must be an object with the keys ${KEYS.join(', ')}`);
  const unknown = Object.keys(template).find((key) => !KEYS.includes(key));
  if (unknown !== undefined) throw refusal(`has the unknown key ${unknown}: the pod's settings belong under spec`);
  const { queues = name === DEFAULT_POD_TEMPLATE ? [ALL_QUEUES] : [], spec = {} } = template;
  if (
    !Array.isArray(queues) ||
    queues.length === 0 ||
    queues.some((queue) => typeof queue !== 'string' || queue === '')
  ) {
    throw refusal(`must be granted to queues: write queues: [NAME], or ["${ALL_QUEUES}"] for all`);
  }
  const { namespace } = template;
  if (namespace !== undefined && (typeof namespace !== 'string' || !NAMESPACE.test(namespace))) {
    throw refusal('needs a namespace of up to 63 lowercase letters, digits and dashes');
  }
  const problem = problemOfSpec(spec);
  if (problem !== undefined) throw refusal(problem);
  return { ...template, queues: queues.includes(ALL_QUEUES) ? [] : queues.map(String) };
}

function problemOfSpec(spec: unknown): string | undefined {
  if (!isObject(spec)) return 'needs an object as its spec';
  const notList = ['containers', 'initContainers', 'volumes'].find((key) => key in spec && !isObjects(spec[key]));
  if (notList !== undefined) return `needs a list of objects as spec.${notList}`;
  const refused = REFUSED_IN_SPEC.find((key) => Boolean(spec[key]) && spec[key] !== 'Never');
  if (refused !== undefined) return `sets ${refused}, with which Synod could not stop the job in time: remove it`;
  const job = (spec as PodSpec).containers?.find(({ name }) => name === JOB_CONTAINER) ?? {};
  const fromJob = REFUSED_IN_CONTAINER.find((key) => key in job);
  return fromJob && `sets ${fromJob} for the container ${JOB_CONTAINER}, which the job decides: remove it`;
}

function isObjects(value: unknown): boolean {
  return Array.isArray(value) && value.every(isObject);
}

export function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
