# These jobs fail until $OUT/repaired exists. List them with `synod queue dead-letters imports`, create the file, and run
# them again with `synod queue redrive imports`.
queues:
  imports: { maxRunning: 4 }
jobs:
  - &import { exec: 'test -e "$OUT/repaired" && echo x >> "$OUT/imported"', queue: imports }
  - *import
  - *import
