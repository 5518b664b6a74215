"""Synod for Django. Add "synod.django" to INSTALLED_APPS."""

from synod.django._on_commit import submit_on_commit

__all__ = ["submit_on_commit"]
