import type { Job, JobSpec } from '../api/types.js';
import { timeOf } from '../text/times.js';

/** The facts that say what a job's run is for. */
export function runFacts({ nominalMs, date, spec }: Job) {
  return {
    'Scheduled for': nominalMs && timeOf(nominalMs),
    'For the day': date,
    Parameters: spec && spec.params.length > 0 && <ParameterValues spec={spec} />,
  };
}

/** Shows the value of each of a run's parameters, with its line breaks and spaces. */
function ParameterValues({ spec: { params, paramValues } }: { spec: JobSpec }) {
  return <pre>{params.map(({ name }) => `${name}=${paramValues[name] ?? ''}`).join('\n')}</pre>;
}
