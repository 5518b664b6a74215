"""The client and its parts, in one of the two styles of I/O."""
