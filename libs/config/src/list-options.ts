import { optionName, variableName } from './names.js';
import type { OptionDefinitions } from './option.js';

/** An option as shown in the reference documentation. Fields that don't apply are empty strings. */
export interface ListedOption {
  readonly group: string;
  /** The flag name without leading dashes, which is also the YAML key. */
  readonly name: string;
  /** The placeholder for the value, such as `file`. Empty for a boolean flag. */
  readonly valueName: string;
  readonly variable: string;
  readonly summary: string;
  readonly unit: string;
  /** The default value as text, or `required` for a mandatory option. */
  readonly defaultText: string;
  readonly range: string;
}

export function listOptions(definitions: OptionDefinitions): readonly ListedOption[] {
  return Object.entries(definitions).map(([key, definition]) => {
    const name = optionName(key, definition);
    const { group, summary, valueName = '', unit = '', range, required, secret, defaultText = '' } = definition;
    return {
      group,
      name,
      valueName,
      variable: variableName(name),
      summary,
      unit,
      range,
      defaultText: required ? 'required' : secret ? '' : defaultText,
    };
  });
}
