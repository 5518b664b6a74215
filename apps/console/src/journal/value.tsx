import { useState } from 'preact/hooks';
import { indented } from '../job/json-text.js';
import { shortened } from '../text/format.js';

const MAX_INLINE_LENGTH = 100;

/** Shows a result or an error in one line. A long one opens to its full text. */
export function Value({ text }: { text: string }) {
  const [isOpen, setOpen] = useState(false);
  if (text.length <= MAX_INLINE_LENGTH) return <code>{text}</code>;
  return (
    <details onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>
        <code>{shortened(text, MAX_INLINE_LENGTH)}</code>
      </summary>
      {isOpen && (
        <pre class="code" tabIndex={0}>
          {indented(text)}
        </pre>
      )}
    </details>
  );
}
