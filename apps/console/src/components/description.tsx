/** Shows what a schedule, a job or a step is for, with its line breaks. */
export function Description({ text }: { text: string | undefined }) {
  if (!text) return null;
  return (
    <p class="description" dir="auto">
      {text.trim()}
    </p>
  );
}

/** Shows the beginning of a description in one line, for a row of a list. The tooltip has all of it. */
export function ShortDescription({ text }: { text: string | undefined }) {
  if (!text) return null;
  return (
    <small class="short-description" dir="auto" title={text}>
      {text}
    </small>
  );
}
