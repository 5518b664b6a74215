/** "1 job is", "2 jobs are": the number, and the words that go with it. */
export function counted(count: number, one: string, several: string): string {
  return `${count} ${count === 1 ? one : several}`;
}
