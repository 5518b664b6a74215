import type { JobSpec } from '../api/types.js';

/** Shows the value of each of a run's parameters, with its line breaks and spaces. */
export function ParameterValues({ spec: { params, paramValues } }: { spec: JobSpec }) {
  return <pre>{params.map(({ name }) => `${name}=${paramValues[name] ?? ''}`).join('\n')}</pre>;
}
