# Equivalent to: sbatch --array=0-5%2 --cpus-per-task=1 --mem=64M
exec: echo "$SYNOD_ARRAY_INDEX of $SYNOD_ARRAY_SIZE"
array: { size: 6, maxRunning: 2 }
resources: { cpu: 1, memory: 64Mi }
constraints: ['os != windows']
