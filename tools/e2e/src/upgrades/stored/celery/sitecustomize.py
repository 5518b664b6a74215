"""Shifts the clock of a tested Python process, as shifted-clock.cjs does for Node."""

import os
import time

OFFSET_NS = int(os.environ.get("SYNOD_TEST_CLOCK_OFFSET_MS", "0")) * 1_000_000
true_time_ns = time.time_ns

time.time_ns = lambda: true_time_ns() + OFFSET_NS
time.time = lambda: time.time_ns() / 1e9
