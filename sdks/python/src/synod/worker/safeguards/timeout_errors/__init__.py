"""A handler gets `SoftTimeout` at its soft timeout, and a `def` handler gets `Cancelled` if it ignores its timeout."""
