import { URL_MAX_CHARACTERS } from '@synod/wire';
import type { Rule } from './reader.js';
import { shown } from './violations.js';

/**
 * Builds the validation rule for a required, absolute http or https URL. A URL must not hold credentials, because
 * everyone who reads the job would see them. `credentialsAdvice` says what to do instead.
 */
export const httpUrl =
  (credentialsAdvice: string): Rule<string> =>
  (value, violations, prefix, field) => {
    const text = violations.text(prefix, field, value, { maxCharacters: URL_MAX_CHARACTERS, required: true });
    if (text === '') return text;
    let url: URL;
    try {
      url = new URL(text);
    } catch {
      violations.add(prefix, field, `is no absolute URL: ${shown(text)}`);
      return text;
    }
    if (url.protocol !== 'http:' && url.protocol !== 'https:') {
      violations.add(prefix, field, `must begin with http:// or https://, not ${shown(url.protocol)}`);
    }
    if (url.username !== '' || url.password !== '') {
      violations.add(prefix, field, `holds a user or password: ${credentialsAdvice}`);
    }
    return text;
  };
