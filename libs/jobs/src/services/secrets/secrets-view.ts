import type { JobsState } from '../../model/jobs-state.js';
import type { JobSpec } from '../../model/records/jobs/job.js';
import type { NamedSecret } from '../../model/records/secrets/named-secret.js';
import { refusalOfSpec } from './grants.js';
import type { SecretRefusal } from './grants.js';

/** Read-only queries for named secrets. Their values are encrypted. */
export interface SecretsView {
  get(name: string): NamedSecret | undefined;
  /** All secrets, oldest first. */
  all(): readonly NamedSecret[];
  /** Returns why a job, one of its steps or its `onFailure` job can't have its named secrets now. */
  refusalOf(spec: JobSpec): SecretRefusal | undefined;
}

/** Creates the view. `state` is a function because installing a snapshot replaces the state object. */
export function secretsView(state: () => JobsState): SecretsView {
  return {
    get: (name) => state().secrets.get(name),
    all: () => state().secrets.all(),
    refusalOf: (spec) => refusalOfSpec(state(), spec),
  };
}
