// Recognizes text that its author expects to be replaced by a value. Synod replaces nothing, but `$` and `{{` also
// occur in prices, password hashes, queries and other programs' templates, so only the typical forms count.

const BRACED_VARIABLE = /(?<![$\\])\$\{[A-Za-z_][\w.]{0,80}(?::?[-=?+][^{}\n]{0,80})?\}/;
/** Only names in upper case count, because `$set`, `$ref` and `$filter` belong to query languages. */
const BARE_VARIABLE = /\$SYNOD_\w{1,80}|(?<![A-Za-z\d$\\])\$[A-Z][A-Z\d_]{0,80}(?![\w$])/;
const SUBSTITUTION = /(?<![$\\])\$\([A-Za-z][^()\n]{0,80}\)/;

const TEMPLATE = /\$?\{\{-? {0,4}([A-Za-z_][^{}\n]{0,120})\}\}/g;
/** How the expressions of Go's templates begin, which `docker`, `kubectl` and `gh` take as formats. */
const GO_KEYWORD = /^(?:json|range|end|if|else|with|index|len|join|println|printf|print|template|lower|upper)\b/;
/** The names that Airflow, Argo, Kestra and GitHub Actions replace. */
const SCHEDULER_NAME =
  /^(?:(?:prev_|next_)?(?:ds|ts)(?:_nodash)?|(?:execution|logical)_date|data_interval_\w+|SYNOD_\w+)\b|^(?:params|dag_run|ti|macros|var|inputs|outputs|workflow|steps|tasks|trigger|secrets)[.[]/;
/** Words which show that a program of the job fills in templates itself. */
const FILLS_TEMPLATES = /\b(?:ansible|jinja|j2|mustache|handlebars|helm|argo|sed|awk|grep|replace|render)|template/i;

/** Returns the first `$NAME`, `${NAME}` or `$(command)` in a text. */
export function variableIn(text: string): string | undefined {
  if (!text.includes('$')) return undefined;
  const forms = [BRACED_VARIABLE, BARE_VARIABLE, SUBSTITUTION];
  return forms.map((form) => form.exec(text)?.[0]).find((found) => found !== undefined);
}

/** Returns the first `{{ name }}` in a value that a program gets as it is. */
export function templateIn(text: string): string | undefined {
  return findTemplate(text, !/template/i.test(text));
}

/** Returns the first `{{ name }}` in code that doesn't handle templates itself. Other languages than sh may use `{{`. */
export function templateInCode(code: string, isShell: boolean): string | undefined {
  if (!code.includes('{{')) return undefined;
  const takesAnyName = isShell && !FILLS_TEMPLATES.test(code) && !code.includes('<<');
  const lines = code.split('\n').filter((line) => !FILLS_TEMPLATES.test(line));
  return findTemplate(lines.join('\n'), takesAnyName);
}

function findTemplate(text: string, takesAnyName: boolean): string | undefined {
  if (!text.includes('{{')) return undefined;
  for (const [whole, expression = ''] of text.matchAll(TEMPLATE)) {
    if (SCHEDULER_NAME.test(expression) || (takesAnyName && !GO_KEYWORD.test(expression))) return whole;
  }
  return undefined;
}

/** Returns undefined for binary data. */
export function textOf(bytes: Uint8Array | undefined): string | undefined {
  if (bytes === undefined || bytes.includes(0)) return undefined;
  const text = new TextDecoder().decode(bytes);
  return text.includes('\ufffd') ? undefined : text;
}
