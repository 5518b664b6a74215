/** Formats a count with the singular or plural phrase: "1 job is", "2 jobs are". */
export function counted(count: number, one: string, several: string): string {
  return `${count} ${count === 1 ? one : several}`;
}
