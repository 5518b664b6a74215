import { useId, useState } from 'preact/hooks';
import type { Parameter } from '../api/types.js';
import type { Bound } from '../components/fields.js';

export type Values = Readonly<Record<string, string>>;

export interface ParameterForm {
  readonly params: readonly Parameter[];
  /** The current value of every parameter. */
  readonly values: Values;
  /** The names of the parameters that the user has edited. */
  readonly edited: ReadonlySet<string>;
  readonly set: (name: string, value: string) => void;
}

/** Holds the values of parameters. Each starts with its value in `initial`, or else with its default. */
export function useParameters(params: readonly Parameter[] = [], initial: Values = {}): ParameterForm {
  const [edits, setEdits] = useState(new Map<string, string>());
  const given = new Map([...Object.entries(initial), ...edits]);
  return {
    params,
    values: Object.fromEntries(params.map((it) => [it.name, given.get(it.name) ?? it.default ?? ''])),
    edited: new Set(edits.keys()),
    set: (name, value) => setEdits((before) => new Map(before).set(name, value)),
  };
}

/** Shows one input for each parameter. The coordinator checks the values, including their patterns. */
export function ParameterFields({ form: { params, values, set } }: { form: ParameterForm }) {
  if (params.length === 0) return null;
  return (
    <div class="fields parameters" role="group" aria-label="Parameters">
      {params.map((it) => (
        <ParameterField key={it.name} parameter={it} value={values[it.name] ?? ''} set={(to) => set(it.name, to)} />
      ))}
    </div>
  );
}

function ParameterField({ parameter, value, set }: Bound & { parameter: Parameter }) {
  const id = useId();
  const { name, type = 'string', description, pattern } = parameter;
  // A one-line input would drop the line breaks of a value.
  const [hasLines] = useState(value.includes('\n'));
  const isRequired = parameter.default === undefined;
  const choices = parameter.enum.length === 0 && type === 'boolean' ? ['true', 'false'] : parameter.enum;
  const hints = [isRequired && 'Required', description, pattern && `Must match ${pattern}`].filter(Boolean);
  const common = {
    id,
    value,
    required: (isRequired && !choices.includes('')) || type !== 'string',
    'aria-describedby': `${id}-hint`,
    onInput: (event: Event) => set((event.target as HTMLInputElement).value),
  };
  const input = () => {
    if (choices.length > 0) {
      return (
        <select {...common}>
          {!choices.includes(value) && <option value={value}>{value || 'Choose…'}</option>}
          {choices.map((choice) => (
            <option key={choice} value={choice}>
              {choice}
            </option>
          ))}
        </select>
      );
    }
    if (type === 'date') return <input {...common} type="date" />;
    if (type !== 'string') return <input {...common} type="number" step={type === 'integer' ? 1 : 'any'} />;
    if (hasLines) return <textarea {...common} rows={3} spellcheck={false} />;
    return <input {...common} spellcheck={false} autocomplete="off" autocapitalize="off" />;
  };
  return (
    <div class="field">
      <label for={id}>{name}</label>
      {input()}
      <small id={`${id}-hint`}>{hints.join(' · ')}</small>
    </div>
  );
}
