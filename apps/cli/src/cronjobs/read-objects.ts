import { isFields, type Fields } from '@synod/job-file';
import { parseAllDocuments, type ScalarTag } from 'yaml';
import { CliError, EXIT } from '../errors/failure.js';

/** Kubernetes reads these two forms as YAML 1.1 does, so `defaultMode: 0644` is octal. */
const KUBERNETES_TAGS: ScalarTag[] = [
  { tag: 'tag:yaml.org,2002:int', default: true, test: /^0[0-7]+$/, resolve: (text) => parseInt(text, 8) },
  {
    tag: 'tag:yaml.org,2002:bool',
    default: true,
    test: /^(?:[Yy]es|YES|[Oo]n|ON|[Nn]o|NO|[Oo]ff|OFF)$/,
    resolve: (text) => /^(?:yes|on)$/i.test(text),
  },
];

/** Parses Kubernetes objects from YAML or JSON, and replaces each list with its items. @throws CliError */
export function readObjects(text: string, file: string): Fields[] {
  // Charts often print a key twice, and Kubernetes takes the last value.
  const documents = parseAllDocuments(text, {
    customTags: (tags) => [...KUBERNETES_TAGS, ...tags],
    merge: true,
    uniqueKeys: false,
    stringKeys: true,
  });
  try {
    return documents.flatMap((document) => {
      if (document.errors[0] !== undefined) throw document.errors[0];
      return itemsOf(JSON.parse(JSON.stringify(document.toJS({ maxAliasCount: 10_000 }), withoutNull) ?? 'null'));
    });
  } catch (error) {
    const reason = (error as Error).message.split(/:?\n/)[0];
    const advice = 'give what kubectl get cronjobs -o yaml or helm template prints';
    throw new CliError('fileMalformed', `${file} is not valid YAML or JSON (${reason}): ${advice}`, EXIT.usage);
  }
}

/** For Kubernetes, a key without a value is the same as no key. */
function withoutNull(_key: string, value: unknown): unknown {
  return value ?? undefined;
}

function itemsOf(value: unknown): Fields[] {
  if (Array.isArray(value)) return value.flatMap(itemsOf);
  if (!isFields(value)) return [];
  const { apiVersion, kind, items } = value;
  if (!Array.isArray(items)) return [value];
  // The items in the API server's own lists have no kind.
  return itemsOf(items).map((item) => (kind === 'CronJobList' ? { apiVersion, kind: 'CronJob', ...item } : item));
}
