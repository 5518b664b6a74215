"""Keeps what attempts print, and passes it on to the worker's own output."""
