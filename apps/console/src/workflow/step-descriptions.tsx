import { Fragment } from 'preact';
import { Description } from '../components/description.js';
import type { GraphStep } from './step-graph.js';

/** Lists what the steps of a graph are for, since their boxes have room only for names. */
export function StepDescriptions({ steps }: { steps: readonly GraphStep[] }) {
  const described = steps.filter(({ description }) => description);
  if (described.length === 0) return null;
  return (
    <dl class="step-descriptions" aria-label="What the steps are for" tabIndex={0}>
      {described.map(({ name, description }) => (
        <Fragment key={name}>
          <dt class="mono">{name}</dt>
          <dd>
            <Description text={description} />
          </dd>
        </Fragment>
      ))}
    </dl>
  );
}
