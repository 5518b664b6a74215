"""Tells kombu the transport of `synod://`, in every process that has this library installed.

kombu has no entry point for transports, so this module is declared as a serializer, which kombu loads at its start.
It lies outside the package `synod`, so that an application with another broker imports nothing else.
"""

from kombu.transport import TRANSPORT_ALIASES

TRANSPORT_ALIASES.setdefault("synod", "synod.celery:Transport")

NO_SERIALIZER = (None, None, "application/x-synod-unused")
"""The arguments with which kombu registers the entry point: no encoder, no decoder, and a content type."""
