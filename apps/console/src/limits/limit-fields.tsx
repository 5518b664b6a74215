import { Field, type Bound } from '../components/fields.js';
import type { LimitsForm } from './limit-form.js';

interface Props<Name> {
  readonly bind: (name: Name) => Bound;
}

export function ConcurrencyFields({ bind }: Props<'maxRunning' | 'perKey'>) {
  return (
    <>
      <Field label="Jobs at once" type="number" placeholder="no limit" {...bind('maxRunning')} />
      <Field label="Jobs at once by key" type="number" placeholder="no limit" {...bind('perKey')} />
    </>
  );
}

/** The fields of one rate. `placeholder` says what applies while they are empty. */
export function RateFields({ bind, placeholder }: Props<'tokens' | 'per' | 'burst'> & { placeholder: string }) {
  return (
    <>
      <Field label="Starts" type="number" placeholder={placeholder} {...bind('tokens')} />
      <Field label="In" hint="Such as 1s or 1h." {...bind('per')} />
      <Field label="Burst" type="number" placeholder="as many as starts" {...bind('burst')} />
    </>
  );
}

/** The fields of the total rate and of the rate for each key. */
export function TotalAndKeyRateFields({ bind }: Props<keyof LimitsForm>) {
  return (
    <>
      <RateFields bind={bind} placeholder="no limit" />
      <Field label="Starts by key" type="number" placeholder="no limit" {...bind('keyTokens')} />
      <Field label="Period by key" {...bind('keyPer')} />
      <Field label="Burst by key" type="number" placeholder="as many as starts" {...bind('keyBurst')} />
    </>
  );
}
