/**
 * Returns the V8 flags that keep the guard small. Node starts each command with fork(), whose cost grows with the
 * memory of the process, and a busy guard would otherwise triple in size.
 *
 * Much of that growth is memory that the optimizing compiler leaves behind. It therefore compiles only very hot code,
 * such as the loop that masks secrets in a large output.
 */
export function smallHeapFlags(nodeVersion: string): string[] {
  const optimizeLate =
    Number.parseInt(nodeVersion, 10) <= 20
      ? ['--interrupt-budget=10000000']
      : ['--invocation-count-for-maglev=30000', '--invocation-count-for-turbofan=100000'];
  return ['--semi-space-growth-factor=1', '--optimize-for-size', ...optimizeLate];
}
