/** Cuts a text after `maxCharacters`, and marks the cut with an ellipsis. */
export function shortened(text: string, maxCharacters: number): string {
  const characters = [...text];
  return characters.length <= maxCharacters ? text : `${characters.slice(0, maxCharacters).join('')}…`;
}
