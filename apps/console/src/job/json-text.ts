export function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

/**
 * Indents JSON. Other text is returned unchanged, and so is JSON in which parsing would change more than whitespace,
 * such as the digits of a 64-bit id.
 */
export function indented(text: string): string {
  try {
    const result = JSON.stringify(JSON.parse(text), undefined, 2);
    return result.replace(/\s/g, '') === text.replace(/\s/g, '') ? result : text;
  } catch {
    return text;
  }
}
