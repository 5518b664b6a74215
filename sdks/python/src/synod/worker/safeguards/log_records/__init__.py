"""Each record of `logging` reaches the log once, however the application has set up its own handlers."""
