"""The cluster's limits on payloads and results. What exceeds an inline limit goes to the value store."""

MAX_INLINE_PAYLOAD_BYTES = 256 * 1024
MAX_INLINE_RESULT_BYTES = 64 * 1024
MAX_STORED_BYTES = 64 * 1024 * 1024


def payload_size_problem(size_bytes: int, *, is_secret: bool, has_store: bool = True) -> str | None:
    """Says why a payload is too large, in words that follow its name."""
    if is_secret and size_bytes > MAX_INLINE_PAYLOAD_BYTES:
        return (
            f"has {size_bytes} bytes, but a secret payload may have only {MAX_INLINE_PAYLOAD_BYTES}: "
            "store the data and pass its id"
        )
    return _size_problem(size_bytes, MAX_INLINE_PAYLOAD_BYTES, has_store)


def result_size_problem(size_bytes: int, *, has_store: bool) -> str | None:
    """Says why the result of a handler or a step is too large, in words that follow its name."""
    return _size_problem(size_bytes, MAX_INLINE_RESULT_BYTES, has_store)


def _size_problem(size_bytes: int, max_inline_bytes: int, has_store: bool) -> str | None:
    if size_bytes > MAX_STORED_BYTES:
        return f"has {size_bytes} bytes, more than {MAX_STORED_BYTES}: store the data and pass its id"
    if size_bytes > max_inline_bytes and not has_store:
        return (
            f"has {size_bytes} bytes, more than {max_inline_bytes}: "
            "start the coordinators with --value-store, or store the data and pass its id"
        )
    return None
